package network.assay.coordinator.app.web;

import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.VerdictCode;
import tools.jackson.databind.JsonNode;

/**
 * One entry in a job's timeline.
 *
 * @param at time of day in UTC
 * @param proved true for an event on chain, false for an unverified status message (a "note")
 * @param tx hash of the transaction; empty for none
 */
public record JobLine(String at, boolean proved, String source, String text, String tx) {
  static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneOffset.UTC);

  private static final Pattern CODES = Pattern.compile("^([A-Z_]{4,}: )+");
  private static final Pattern ADDRESS = Pattern.compile("(0x[0-9a-f]{8})[0-9a-f]{32}\\b");

  /**
   * The display text for each job phase. It replaces the text of a status message that is blank or
   * was written by the coordinator.
   */
  private static final Map<String, String> PHASES =
      Map.of(
          "TAKEN", "the coordinator received your order",
          "MATCHED", "a provider was chosen",
          "PASSED_ON", "the provider did not accept, so another was chosen",
          "EXECUTING", "the provider started the work",
          "EVIDENCE", "the provider sent its evidence to the oracles",
          "OPENING", "the oracles are checking samples of the work");

  /** The phases whose status messages are hidden, because they repeat an on-chain event. */
  private static final Set<String> REPEATED = Set.of("PROMISED", "ACCEPTED", "DONE");

  private static final Set<String> OF_VERIFICATION =
      Set.of("EVIDENCE", "OPENING", "LockHeld", "LockReleased");

  /** On-chain events that are hidden, because they change nothing for the consumer. */
  private static final Set<String> INTERNAL = Set.of("VoucherSkipped", "VerdictSkipped");

  /**
   * Builds an attempt's timeline, sorted by second. Within a second, on-chain events come last,
   * because block times have no milliseconds.
   */
  static List<JobLine> of(JsonNode attempt, JobKind kind) {
    Set<String> said = new HashSet<>();
    List<JsonNode> lines = attempt.path("timeline").valueStream().toList();
    boolean isStoppedOnChain = lines.stream().anyMatch(line -> what(line).equals("JobStopping"));
    return lines.stream()
        .filter(line -> isShown(what(line), kind))
        .filter(line -> !(isStoppedOnChain && what(line).equals("STOPPED")))
        .sorted(
            Comparator.comparingLong((JsonNode line) -> atMs(line) / 1_000)
                .thenComparing(JobLine::isProved))
        .map(line -> line(line, kind))
        .filter(line -> line.proved() || said.add(line.source() + line.text()))
        .toList();
  }

  private static boolean isShown(String what, JobKind kind) {
    return !REPEATED.contains(what)
        && !INTERNAL.contains(what)
        && (kind == JobKind.VERIFIED || !OF_VERIFICATION.contains(what));
  }

  private static JobLine line(JsonNode line, JobKind kind) {
    boolean chain = isProved(line);
    return new JobLine(
        TIME.format(Instant.ofEpochMilli(atMs(line))),
        chain,
        line.path("source").asString("").replace("agent", "provider"),
        chain ? event(line, kind) : said(line),
        line.path("tx").asString(""));
  }

  private static String what(JsonNode line) {
    return line.path("what").asString("");
  }

  private static long atMs(JsonNode line) {
    return line.path("atMs").asLong(0);
  }

  private static boolean isProved(JsonNode line) {
    return line.path("source").asString("").equals("chain");
  }

  private static String said(JsonNode note) {
    String text = note.path("text").asString("");
    String what = what(note);
    boolean isCoordinators = note.path("source").asString("").equals("coordinator");
    if (text.isBlank()) {
      return PHASES.getOrDefault(what, what.toLowerCase(Locale.ROOT));
    }
    return isCoordinators && PHASES.containsKey(what)
        ? PHASES.get(what)
        : ADDRESS.matcher(CODES.matcher(text).replaceFirst("")).replaceAll("$1…");
  }

  private static String event(JsonNode line, JobKind kind) {
    JsonNode values = line.path("values");
    String name = what(line);
    return switch (name) {
      case "JobFunded" -> money(values, "amount") + " paid into escrow";
      case "JobOpened" -> money(values, "price") + " paid into escrow; a provider accepted the job";
      case "JobAssigned" -> "assigned to a provider";
      case "JobAccepted" -> "the provider accepted the job; its stake is locked";
      case "WorkCommitted" -> "the provider committed to its result";
      case "ReportTimeExtended" -> "the oracles got more time";
      case "JobReported" ->
          "%s; %s goes to the provider"
              .formatted(
                  kind == JobKind.VERIFIED
                      ? "the oracles gave their verdict"
                      : "the oracles settled the job",
                  money(values, "paid"));
      case "JobRefunded" -> money(values, "amount") + " is refunded to you as credit";
      case "JobExpired" -> "its time ran out";
      case "JobCancelled" -> "cancelled by you";
      case "JobFailed" -> "the provider abandoned the job";
      case "LockHeld" ->
          "the provider's stake stays locked, because the oracles can still find fraud";
      case "LockReleased" -> "no fraud was reported in time, and the provider's stake is free";
      case "JobSlashed" ->
          "the provider's stake was slashed by %s, of which %s go to you"
              .formatted(money(values, "taken"), money(values, "compensation"));
      default -> metered(name, values, kind);
    };
  }

  private static String metered(String name, JsonNode values, JobKind kind) {
    String purchase = kind == JobKind.RENTAL ? "rental" : "job";
    return switch (name) {
      case "RateJobOpened" ->
          "%s paid into escrow; a provider accepted the %s"
              .formatted(money(values, "funded"), purchase);
      case "ToppedUp" -> money(values, "amount") + " added to the escrow";
      case "VoucherPaid" -> money(values, "amount") + " paid to the provider for the time used";
      case "JobStopping" -> "the %s was stopped".formatted(purchase);
      case "RateVerdict" ->
          "the oracles gave their verdict; %s goes to the provider"
              .formatted(money(values, "paid"));
      case "RateJobClosed" ->
          "the %s ended, and cost %s in all".formatted(purchase, money(values, "paid"));
      case "RateJobSlashed" -> "the provider's stake was slashed by " + money(values, "taken");
      default -> disputed(name, values);
    };
  }

  private static String disputed(String name, JsonNode values) {
    return switch (name) {
      case "DisputeOpened" ->
          "the verdict was challenged; payment is held until the appeal is decided";
      case "WrongEntryProven" ->
          "an entry of the result was computed on chain: %s".formatted(compared(values));
      case "OpeningAnswered" ->
          "the provider showed a disputed entry: %s".formatted(compared(values));
      case "OpeningWithheld" -> "the provider did not show a disputed entry";
      case "DisputeResolved" ->
          values.path("upheld").asString("").equals("true")
              ? "the verdict is upheld"
              : "the verdict is overturned and is now %s: %s goes to the provider, and the rest is refunded to you"
                  .formatted(VerdictCode.of(values.path("code").asInt(0)), money(values, "paid"));
      default -> name;
    };
  }

  private static String compared(JsonNode values) {
    String got = values.path("got").asString("");
    String want = values.path("want").asString("");
    return got.equals(want)
        ? "it is right"
        : "the provider reported %s; the correct value is %s".formatted(got, want);
  }

  private static String money(JsonNode values, String member) {
    return Money.text(new BigInteger(values.path(member).asString("0")));
  }
}
