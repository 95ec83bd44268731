package network.assay.coordinator.app.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.internal.PurchaseState;
import tools.jackson.databind.JsonNode;

/**
 * The view model of an order's page: its status, its funds and its timeline.
 *
 * @param stage the index of the current stage; earlier stages are done
 * @param over whether the order needs no further updates
 * @param good whether a verified result is ready to be opened
 * @param container whether the job is a container, which may have its own output
 * @param delivered whether a container's result waits for the consumer's acceptance
 * @param escrow the amount that the contracts hold now
 */
public record JobView(
    String jobId,
    int attempt,
    String headline,
    String explanation,
    List<String> stages,
    int stage,
    boolean over,
    boolean good,
    boolean container,
    boolean delivered,
    String escrow,
    String paid,
    String refunded,
    List<JobLine> lines) {
  private static final Set<String> ENDED_WITHOUT_VERDICT =
      Set.of("UNPLACED", "REFUNDED", "CANCELLED", "EXPIRED");
  private static final Set<String> ACCEPTED = Set.of("JobAccepted", "JobOpened", "RateJobOpened");
  private static final Telling ENDED_AFTER_PAY =
      new Telling(
          4,
          true,
          "The job has ended",
          "The provider was paid for the time used. The rest of the escrow was refunded.");

  private record Telling(int stage, boolean over, String headline, String explanation) {}

  /** Returns the view of an order that this coordinator has not received yet. */
  static JobView unknown() {
    return new JobView(
        "",
        1,
        "Not here yet",
        "This coordinator has no such order. If you signed it in this browser, it is sent now.",
        List.of("Sent"),
        0,
        false,
        false,
        false,
        false,
        "$0.00",
        "$0.00",
        "$0.00",
        List.of());
  }

  /**
   * Builds the view of an order.
   *
   * @param job the response of {@code GET /v1/jobs/ID}
   */
  static JobView of(JsonNode job) {
    List<JsonNode> attempts = job.path("attempts").valueStream().toList();
    JsonNode newest = attempts.getLast();
    String state = text(newest, "state");
    String verdict = text(newest, "verdict");
    boolean good = verdict.equals("OK") || verdict.equals("PARTIAL");
    boolean ready =
        good
            && newest.path("hasReceipt").asBoolean(false)
            && newest.path("hasResult").asBoolean(false);
    boolean byBuyer =
        text(job.path("order"), "grade").equals(String.valueOf(Grade.ACCEPTED.code()));
    boolean onDelivery = byBuyer && isPaidOnDelivery(text(job, "spec"));
    boolean delivered =
        byBuyer
            && !onDelivery
            && state.equals("RUNNING")
            && newest.path("hasResult").asBoolean(false);
    boolean overturned = newest.path("timeline").valueStream().anyMatch(JobView::overturns);
    boolean judgedAfterRefund =
        !verdict.isEmpty()
            && newest
                .path("timeline")
                .valueStream()
                .anyMatch(line -> text(line, "what").equals("LockHeld"));
    Telling telling =
        judgedAfterRefund
            ? afterRefund(state, verdict)
            : overturned && !state.equals("DISPUTED")
                ? overturned(state, verdict, ready)
                : delivered ? delivered(newest) : telling(state, verdict, ready, byBuyer);
    JobKind kind = kind(job.path("purchase"), byBuyer);
    if (kind == JobKind.RENTAL && newest.at("/metered/runUntilS").asLong(0) > 0) {
      telling = rental(telling.over(), newest.at("/metered/billing").asBoolean(true));
    } else if (verdict.isEmpty()
        && PurchaseState.of(state, verdict, number(newest, "paid")) == PurchaseState.ENDED) {
      telling = ENDED_AFTER_PAY;
    }
    List<String> stages = stages(kind, newest);
    List<JsonNode> decided =
        attempts.stream()
            .filter(each -> judgedAfterRefund || !text(each, "state").equals("DISPUTED"))
            .toList();
    return new JobView(
        text(newest, "jobId"),
        newest.path("attempt").asInt(1),
        telling.headline(),
        telling.explanation() + (delivered ? "" : meanwhile(newest, state)),
        stages,
        Math.min(telling.stage(), stages.size() - 1),
        telling.over(),
        ready,
        text(job, "spec").contains("\"workload\":\"container\""),
        delivered,
        Money.text(judgedAfterRefund ? BigInteger.ZERO : escrow(state, newest)),
        Money.text(sum(decided, "paid")),
        Money.text(sum(decided, "refunded")),
        attempts.stream().flatMap(attempt -> JobLine.of(attempt, kind).stream()).toList());
  }

  private static JobKind kind(JsonNode purchase, boolean byBuyer) {
    if (!purchase.path("kind").asString("JOB").equals("JOB")) {
      return JobKind.RENTAL;
    }
    return byBuyer ? JobKind.UNVERIFIED : JobKind.VERIFIED;
  }

  /** Returns the stage labels. An order that ended early shows only the stages that it reached. */
  private static List<String> stages(JobKind kind, JsonNode attempt) {
    if (!ENDED_WITHOUT_VERDICT.contains(text(attempt, "state"))) {
      return kind.stages();
    }
    return attempt
            .path("timeline")
            .valueStream()
            .anyMatch(line -> ACCEPTED.contains(text(line, "what")))
        ? List.of("Sent", "Placed", "Running", "Ended")
        : List.of("Sent", "Ended");
  }

  /**
   * Describes a job's state to its consumer. {@code byBuyer} is true for the grade "accepted",
   * where the consumer approves the result and no oracle verifies it.
   */
  private static Telling telling(String state, String verdict, boolean ready, boolean byBuyer) {
    return switch (state) {
      case "SUBMITTED" ->
          new Telling(0, false, "Looking for a provider", "Nothing is paid before one accepts.");
      case "FUNDED", "ASSIGNED" ->
          new Telling(
              1,
              false,
              "Waiting for the provider",
              "If no provider accepts in time, you are refunded.");
      case "RUNNING", "CHECKPOINTED" ->
          new Telling(
              2,
              false,
              "A provider is running the job",
              byBuyer
                  ? "Your payment is in escrow. No oracle checks what it computes."
                  : "Your payment is in escrow until the work is verified.");
      case "COMMITTED" ->
          new Telling(
              2,
              false,
              byBuyer ? "Being delivered" : "Being verified",
              byBuyer
                  ? "The work is done, and the oracles are confirming its delivery."
                  : "The work is done, and the oracles are checking its evidence.");
      case "DISPUTED" ->
          new Telling(
              3,
              false,
              "The verdict is disputed",
              "The verdict was challenged. The funds are held until the dispute is decided.");
      case "REPORTED", "FINAL" -> reported(state, verdict, ready, byBuyer);
      case "UNPLACED" -> new Telling(4, true, "No provider took it", "No provider was paid.");
      default ->
          new Telling(
              4,
              true,
              "Refunded as credit",
              "The job ended without a result. Withdraw the refund on the Account page.");
    };
  }

  /**
   * Returns an extra status sentence: the reason that no device was found, the job's queue
   * position, or the cost of a running metered job.
   */
  private static String meanwhile(JsonNode attempt, String state) {
    if (state.equals("UNPLACED")) {
      return " Reason: " + text(attempt, "unplaced");
    }
    JsonNode queue = attempt.path("queue");
    if (queue.isObject()) {
      long before = queue.path("position").asLong(0);
      long waitMs = queue.path("estimateMs").asLong(-1);
      return (before == 0 ? " It is next in the queue" : " Before it in the queue: " + before)
          + (waitMs < 0 ? "." : "; about %d s remain.".formatted((waitMs + 999) / 1_000));
    }
    JsonNode metered = attempt.path("metered");
    return metered.isObject() && state.equals("RUNNING") && metered.path("billing").asBoolean(true)
        ? " It costs %s a second. So far %s of %s are used; all of it lasts until %s (UTC)."
            .formatted(
                Money.text(number(metered, "paidPerSecond")),
                Money.text(number(metered, "spent")),
                Money.text(number(metered, "funded")),
                time(metered, "runUntilS"))
        : "";
  }

  private static String time(JsonNode from, String member) {
    return JobLine.TIME.format(Instant.ofEpochSecond(from.path(member).asLong(0)));
  }

  private static Telling rental(boolean over, boolean billing) {
    String terms =
        "It is paid for the time in which it is reachable. Its computation is not verified.";
    if (over) {
      return new Telling(
          3, true, "The rental has ended", terms + " The rest of its escrow was refunded.");
    }
    return billing
        ? new Telling(2, false, "A rented machine", terms)
        : new Telling(
            2,
            false,
            "The rental is ending",
            "Billing has ended. The rest of its escrow is refunded when it closes on chain.");
  }

  private static Telling delivered(JsonNode attempt) {
    return new Telling(
        2,
        false,
        "The result waits for its buyer",
        "The provider is paid if the buyer accepts by %s (UTC). Otherwise the payment is refunded."
            .formatted(time(attempt, "deadlineS")));
  }

  /**
   * Describes a verdict given after the job was refunded. No verdict or dispute undoes a refund.
   */
  private static Telling afterRefund(String state, String verdict) {
    return new Telling(
        4,
        state.equals("FINAL"),
        "Refunded as credit",
        verdict.equals("FRAUD")
            ? "After the refund, the oracles found that the provider had cheated. It loses stake unless an appeal succeeds."
            : "The oracles later reported fraud, but an appeal overturned that. Your refund stands.");
  }

  private static boolean overturns(JsonNode line) {
    return text(line, "what").equals("DisputeResolved")
        && text(line.path("values"), "upheld").equals("false");
  }

  /** Describes an overturned verdict, which is final at once. The timeline has the details. */
  private static Telling overturned(String state, String verdict, boolean ready) {
    boolean pays = verdict.equals("OK") || verdict.equals("PARTIAL");
    return new Telling(
        4,
        state.equals("FINAL") && (ready || !pays),
        "The verdict was overturned",
        "A dispute showed that the first one was wrong. It is now %s: %s."
            .formatted(verdict, pays ? "the provider is paid" : "your payment is refunded"));
  }

  private static Telling reported(String state, String verdict, boolean ready, boolean byBuyer) {
    boolean end = state.equals("FINAL");
    int stage = end ? 4 : 3;
    if (verdict.equals("OK") || verdict.equals("PARTIAL")) {
      return new Telling(
          stage,
          end && ready,
          (byBuyer ? "Delivered" : "Verified") + (ready ? "" : "; the receipt is on its way"),
          end
              ? (byBuyer
                  ? "The provider is paid."
                  : "The verdict is final and the provider is paid.")
              : "The provider is paid when the challenge window ends.");
    }
    return new Telling(
        stage,
        end,
        verdict.equals("FRAUD") ? "The provider cheated and was caught" : "No verified result",
        "The verdict is %s: the rest of the escrow is refunded.".formatted(verdict));
  }

  /** Returns the amount in escrow, which is zero after a report or the job's end. */
  private static BigInteger escrow(String state, JsonNode attempt) {
    // A metered job's "amount" field is only the price per second, so use its unspent funds.
    BigInteger amount =
        attempt.path("metered").isObject()
            ? number(attempt.path("metered"), "funded").subtract(number(attempt, "paid"))
            : number(attempt, "amount");
    return switch (state) {
      case "FUNDED", "ASSIGNED", "RUNNING", "CHECKPOINTED", "COMMITTED", "DISPUTED" -> amount;
      default -> BigInteger.ZERO;
    };
  }

  private static BigInteger sum(List<JsonNode> attempts, String member) {
    return attempts.stream()
        .map(attempt -> number(attempt, member))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  private static BigInteger number(JsonNode from, String member) {
    return new BigInteger(from.path(member).asString("0"));
  }

  private static String text(JsonNode from, String member) {
    return from.path(member).asString("");
  }

  private static boolean isPaidOnDelivery(String spec) {
    return spec.contains("features") && JobSpec.parse(spec.getBytes(UTF_8)).isPaidOnItsBundle();
  }
}
