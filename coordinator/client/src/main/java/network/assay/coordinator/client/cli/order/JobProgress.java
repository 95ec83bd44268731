package network.assay.coordinator.client.cli.order;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.internal.PurchaseState;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.cli.order.NoOfferText.Billing;

/** Tells a person how a job advances: one sentence for each step, and none twice in a row. */
public final class JobProgress implements Consumer<JobStatus> {
  /** The coordinator's notes end with a price in base units. */
  private static final Pattern PRICE = Pattern.compile(" at ([0-9]{1,30})$");

  /** The coordinator's refusal, which the agent repeats in its note, as after its own restart. */
  private static final Pattern INPUT_REFUSED =
      Pattern.compile("coordinator: FAILED_PRECONDITION INPUT_LOST: .*? that lost it");

  /** The notes without a text of their own. */
  private static final Map<String, String> PHASES =
      Map.of(
          "PROMISED",
          "the device accepted; waiting for the payment's transaction",
          "ACCEPTED",
          "the device accepted; waiting for the payment's transaction",
          "JobOpened",
          "running",
          "RateJobOpened",
          "running",
          "EXECUTING",
          "running",
          "EVIDENCE",
          "the device is sending its evidence to the oracles",
          "OPENING",
          "the oracles are checking their samples",
          "DONE",
          "waiting for the oracles' verdict");

  private final PrintWriter out;
  private final Map<String, String> lastByJob = new HashMap<>();

  public JobProgress(PrintWriter out) {
    this.out = out;
  }

  @Override
  public synchronized void accept(JobStatus status) {
    JobStatus.Attempt attempt = status.newest();
    String sentence = sentence(status.state(), attempt);
    // A top-up is a step, but a meter that advances is not.
    String step = sentence + attempt.metered().map(JobStatus.Metered::funded).orElse("");
    if (!step.equals(lastByJob.put(attempt.jobId(), step))) {
      out.println(prefix(attempt) + withMeter(sentence, attempt));
    }
  }

  /** What the newest attempt is doing. The chain shows a stopped one as running until it closes. */
  public static String step(JobStatus status, String purchaseState) {
    JobStatus.Attempt attempt = status.newest();
    return prefix(attempt)
        + (purchaseState.equals(PurchaseState.CLOSING.name())
            ? "the rest of its escrow is refunded when it closes on chain" + detail(attempt)
            : withMeter(sentence(status.state(), attempt), attempt));
  }

  private static String prefix(JobStatus.Attempt attempt) {
    String number = attempt.attempt() > 1 ? ", attempt " + attempt.attempt() : "";
    return "job " + attempt.jobId() + number + ": ";
  }

  /** An order's state in one line, such as {@code 42 attempt 1 FINAL OK paid $0.80}. */
  public static String line(JobStatus status) {
    JobStatus.Attempt attempt = status.newest();
    String state =
        isPaidOut(attempt)
            ? PurchaseState.ENDED.name()
            : (status.state() + " " + attempt.verdict()).strip();
    String sentence =
        attempt.isPaid() ? "paid " + dollars(attempt.paid()) : sentence(status.state(), attempt);
    return "%s  attempt %d  %s  %s"
        .formatted(attempt.jobId(), attempt.attempt(), state, withMeter(sentence, attempt));
  }

  /** Whether it ended without a verdict, after its provider was paid for its time. */
  private static boolean isPaidOut(JobStatus.Attempt attempt) {
    return attempt.verdict().isEmpty()
        && PurchaseState.of(attempt.state(), "", new BigInteger(attempt.paid()))
            == PurchaseState.ENDED;
  }

  /** The meter is an upper bound, which the verdict's amount replaces. */
  private static String withMeter(String sentence, JobStatus.Attempt attempt) {
    return attempt
        .metered()
        .filter(_ -> attempt.verdict().isEmpty() && !isPaidOut(attempt))
        .map(metered -> sentence.replaceFirst("\\.$", "") + meter(metered))
        .orElse(sentence);
  }

  private static String sentence(String state, JobStatus.Attempt attempt) {
    boolean isRate = attempt.lastNote().startsWith("MATCHED ") && isMetered(attempt);
    String note = isRate ? rentalNote(attempt.lastNote()) : note(attempt);
    return switch (state) {
      case "SUBMITTED" -> note.isEmpty() ? "looking for a device" : note;
      case "FUNDED", "ASSIGNED" ->
          "paid into escrow; waiting for a device to accept" + detail(attempt);
      case "RUNNING", "CHECKPOINTED" ->
          note.isEmpty()
                  || note.equals(PHASES.get("ACCEPTED"))
                  || attempt.lastNote().startsWith("MATCHED")
              ? "running"
              : note;
      case "COMMITTED" -> "waiting for the oracles' verdict";
      case "REPORTED", "FINAL" ->
          "the oracles' verdict is "
              + attempt.verdict()
              + (attempt.isPaid() ? "" : detail(attempt));
      case "DISPUTED" -> "the verdict is disputed";
      case "UNPLACED" -> "no device took it, and nothing was paid" + detail(attempt);
      default ->
          (isPaidOut(attempt)
                  ? "ended; paid " + dollars(attempt.paid())
                  : state.toLowerCase(Locale.ROOT))
              + detail(attempt);
    };
  }

  /** The text of the last note, which says why a job waits or has failed. */
  private static String detail(JobStatus.Attempt attempt) {
    return attempt.lastNote().contains(" ") && !note(attempt).isEmpty()
        ? " (" + note(attempt) + ")"
        : "";
  }

  /** A rental's note. Its match names the price of a second, which is shown for an hour. */
  public static String rentalNote(String lastNote) {
    Matcher price = PRICE.matcher(lastNote);
    if (!lastNote.startsWith("MATCHED ") || !price.find()) {
      return note(lastNote, Billing.RENTAL)
          .replaceFirst("^RENTAL_ENDED: ", "")
          .replaceFirst("^running$", "the device has the order");
    }
    BigInteger hour = new BigInteger(price.group(1)).multiply(BigInteger.valueOf(3_600));
    return note(price.replaceFirst(""), Billing.RENTAL)
        + " for "
        + Amounts.dollars(hour)
        + " an hour";
  }

  private static boolean isMetered(JobStatus.Attempt attempt) {
    return JobIds.isMetered(Long.parseUnsignedLong(attempt.jobId()));
  }

  private static String note(JobStatus.Attempt attempt) {
    return note(attempt.lastNote(), isMetered(attempt) ? Billing.BY_SECOND : Billing.FIXED);
  }

  /** A note is a phase in capitals, and perhaps a text. */
  private static String note(String lastNote, Billing billing) {
    String[] parts = lastNote.strip().split(" ", 2);
    if (parts.length == 1 || parts[0].equals("PROMISED")) {
      return PHASES.getOrDefault(parts[0], "");
    }
    // A device's Accept that arrives after the job has opened is refused, and harms nobody.
    if (parts[1].contains("OrderConsumed") || parts[1].contains("TOO_LATE: expected an Accept")) {
      return "";
    }
    String text =
        INPUT_REFUSED
            .matcher(parts[1])
            .replaceFirst("The device could not fetch the input, which is no longer stored.");
    return PRICE
        .matcher(NoOfferText.rewrite(text, billing))
        .replaceAll(price -> Matcher.quoteReplacement(" for " + dollars(price.group(1))));
  }

  private static String meter(JobStatus.Metered metered) {
    return "; up to %s of %s spent, funded until %s"
        .formatted(
            dollars(metered.spent()),
            dollars(metered.funded()),
            Instant.ofEpochSecond(metered.runUntilS()));
  }

  private static String dollars(String baseUnits) {
    return Amounts.dollars(new BigInteger(baseUnits));
  }
}
