package network.assay.coordinator.app.web;

import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.VerdictCode;
import tools.jackson.databind.JsonNode;

/**
 * One thing that happened to a job.
 *
 * @param at time of day in UTC
 * @param proved whether the chain says so; else it is somebody's word
 * @param tx hash of the transaction; empty for none
 */
public record JobLine(String at, boolean proved, String source, String text, String tx) {
  static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneOffset.UTC);

  private static final Pattern AMOUNT = Pattern.compile(" at ([0-9]{1,30})$");

  private static final Pattern ADDRESS = Pattern.compile("(0x[0-9a-f]{8})[0-9a-f]{32}\\b");

  /** What an agent says of itself while it works. */
  private static final Map<String, String> PHASES =
      Map.of(
          "ACCEPTED", "it took the job",
          "EXECUTING", "it computes",
          "EVIDENCE", "it is sending its evidence to the oracles",
          "OPENING", "it is opening the samples that the oracles drew",
          "DONE", "it is done");

  /** The time line of an attempt; blocks know whole seconds, so within one they come last. */
  static List<JobLine> of(JsonNode attempt) {
    return attempt
        .path("timeline")
        .valueStream()
        .sorted(
            Comparator.comparingLong((JsonNode line) -> atMs(line) / 1_000)
                .thenComparing(JobLine::isProved))
        .map(JobLine::line)
        .toList();
  }

  private static JobLine line(JsonNode line) {
    boolean chain = isProved(line);
    return new JobLine(
        TIME.format(Instant.ofEpochMilli(atMs(line))),
        chain,
        line.path("source").asString(""),
        chain ? event(line) : said(line),
        line.path("tx").asString(""));
  }

  private static long atMs(JsonNode line) {
    return line.path("atMs").asLong(0);
  }

  private static boolean isProved(JsonNode line) {
    return line.path("source").asString("").equals("chain");
  }

  /** Notes name amounts in base units. */
  private static String said(JsonNode note) {
    String text = note.path("text").asString("");
    String what = note.path("what").asString("");
    return text.isBlank()
        ? PHASES.getOrDefault(what, what)
        : AMOUNT
            .matcher(ADDRESS.matcher(text).replaceAll("$1…"))
            .replaceAll(
                m -> Matcher.quoteReplacement(" at " + Money.text(new BigInteger(m.group(1)))));
  }

  private static String event(JsonNode line) {
    JsonNode values = line.path("values");
    String name = line.path("what").asString("");
    return switch (name) {
      case "JobFunded" -> money(values, "amount") + " paid into escrow";
      case "JobOpened", "RateJobOpened" ->
          money(values, "price") + " paid into escrow; a provider accepted the job";
      case "JobAssigned" -> "assigned to a provider";
      case "JobAccepted" -> "the provider accepted the job; its stake is locked";
      case "WorkCommitted" -> "the provider committed to its result";
      case "ReportTimeExtended" -> "the oracles got more time";
      case "JobReported" ->
          "a quorum of oracles reported; %s goes to the provider".formatted(money(values, "paid"));
      case "JobRefunded" -> money(values, "amount") + " is refunded to you";
      case "JobExpired" -> "its time ran out";
      case "JobCancelled" -> "cancelled by you";
      case "JobFailed" -> "the provider abandoned the job";
      case "LockHeld" ->
          "the provider's stake stays locked, because the oracles can still find fraud";
      case "LockReleased" -> "no fraud was reported in time, and the provider's stake is free";
      case "JobSlashed" ->
          "the provider's stake was slashed by %s, of which %s go to you"
              .formatted(money(values, "taken"), money(values, "compensation"));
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
