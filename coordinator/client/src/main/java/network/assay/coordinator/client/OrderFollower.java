package network.assay.coordinator.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobSpec;
import tools.jackson.databind.JsonNode;

/** Polls the coordinator for the status of orders until they end. */
public final class OrderFollower {
  private final CoordinatorApi api;
  private final OrderStore store;
  private final ResultService results;
  private final VoucherPayer vouchers;
  private final Consumer<JobStatus> observer;

  OrderFollower(
      CoordinatorApi api,
      OrderStore store,
      ResultService results,
      VoucherPayer vouchers,
      Consumer<JobStatus> observer) {
    this.observer = observer;
    this.vouchers = vouchers;
    this.api = api;
    this.store = store;
    this.results = results;
  }

  JobStatus status(String id) {
    return read(api.get("/v1/jobs/" + id));
  }

  /** Whether the job is paid only on acceptance, and its consumer has asked to end its billing. */
  private static boolean refusesAcceptance(JsonNode job) {
    String text = job.path("spec").asString("");
    if (!job.path("endedByWallet").asBoolean(false) || text.isEmpty()) {
      return false;
    }
    JobSpec spec = JobSpec.parse(text.getBytes(StandardCharsets.UTF_8));
    return spec.needsAcceptance() && !spec.has(ContainerFeature.VOUCHERS);
  }

  private JobStatus read(JsonNode node) {
    List<JobStatus.Attempt> attempts = new ArrayList<>();
    for (JsonNode a : node.path("attempts")) {
      attempts.add(
          new JobStatus.Attempt(
              a.path("jobId").asString(""),
              a.path("attempt").asInt(0),
              a.path("state").asString(""),
              a.path("device").asString(""),
              a.path("verdict").asString(""),
              a.path("paid").asString("0"),
              a.path("refunded").asString("0"),
              a.path("hasResult").asBoolean(false),
              a.path("hasReceipt").asBoolean(false),
              a.path("slashed").asBoolean(false),
              lastNote(a),
              metered(a.path("metered")),
              a.path("deadlineS").asLong(0),
              isAway(a.path("timeline")),
              a.path("stalled").asBoolean(false)));
    }
    if (attempts.isEmpty()) {
      throw new ConsumerException(
          "MALFORMED_ANSWER", "The coordinator returned a job without attempts.");
    }
    JobStatus status =
        new JobStatus(
            node.path("orderHash").asString(""), node.path("state").asString(""), attempts);
    observer.accept(status);
    return status;
  }

  private static Optional<JobStatus.Metered> metered(JsonNode node) {
    // A metered job has no billing status until it is opened on chain.
    return node.path("runUntilS").asLong(0) == 0
        ? Optional.empty()
        : Optional.of(
            new JobStatus.Metered(
                node.path("pricePerSecond").asString("0"),
                node.path("funded").asString("0"),
                node.path("spent").asString("0"),
                node.path("runUntilS").asLong(0)));
  }

  /** Returns the newest timeline entry, plus the cause of a failure if the entry lacks it. */
  private static String lastNote(JsonNode attempt) {
    JsonNode timeline = attempt.path("timeline");
    JsonNode last = timeline.isEmpty() ? timeline : timeline.get(timeline.size() - 1);
    String note = (last.path("what").asString("") + " " + last.path("text").asString("")).strip();
    // A coordinator of release 0.5.0 reports "stopped" even if the attempt is still billed.
    if (note.startsWith("STOPPED ") && mayStillCost(attempt)) {
      note = "STOPPED no further attempt starts, but this one may still be billed";
    }
    String cause =
        timeline
            .valueStream()
            .filter(entry -> entry.path("what").asString("").equals("FAILED"))
            .findFirst()
            .map(entry -> entry.path("text"))
            .orElse(attempt.path("unplaced"))
            .asString("");
    return note.contains(cause) ? note : (note + " " + cause).strip();
  }

  private static boolean mayStillCost(JsonNode attempt) {
    return attempt.path("state").asString("").matches("SUBMITTED|ASSIGNED|RUNNING|CHECKPOINTED")
        && attempt.at("/metered/billing").asBoolean(true);
  }

  private static boolean isAway(JsonNode timeline) {
    boolean away = false;
    for (JsonNode line : timeline) {
      away =
          switch (line.path("what").asString("")) {
            case "AWAY" -> true;
            case "BACK" -> false;
            default -> away;
          };
    }
    return away;
  }

  JobStatus await(String id, Duration limit, Consumer<JobStatus> progress) {
    return await(id, limit, progress, JobStatus::isOver);
  }

  JobStatus awaitVerdict(String id, Duration limit, Consumer<JobStatus> progress) {
    return await(
        id,
        limit,
        progress,
        status -> {
          JobStatus.Attempt newest = status.newest();
          boolean judged = !newest.verdict().isEmpty();
          return status.isOver() || (judged && (!newest.isPaid() || newest.hasReceipt()));
        });
  }

  JobStatus awaitDelivery(String id, Duration limit, Consumer<JobStatus> progress) {
    return await(
        new Watch(id, progress, false),
        limit,
        status ->
            status.settled()
                || status.newest().hasResult()
                || !status.newest().verdict().isEmpty());
  }

  private JobStatus await(
      String id, Duration limit, Consumer<JobStatus> progress, Predicate<JobStatus> done) {
    return await(new Watch(id, progress), limit, done);
  }

  private static JobStatus await(Watch watch, Duration limit, Predicate<JobStatus> done) {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      JobStatus status = watch.poll();
      if (done.test(status)) {
        return status;
      }
      if (System.nanoTime() > end) {
        throw stillOpen(status, limit);
      }
      pause();
    }
  }

  static ConsumerException stillOpen(JobStatus status, Duration limit) {
    return new ConsumerException(
        "STILL_OPEN",
        "The job is %s after %s s. Run assay job wait, or check again later."
            .formatted(status.state(), limit.toSeconds()));
  }

  /** The polling state of one order. */
  final class Watch {
    private final String id;
    private final Consumer<JobStatus> progress;
    private final boolean isTrusting;
    private String last = "";
    private boolean abandoned;
    private Optional<JobStatus> paying = Optional.empty();

    Watch(String id, Consumer<JobStatus> progress) {
      this(id, progress, true);
    }

    /**
     * @param isTrusting whether a delivered result is accepted automatically
     */
    private Watch(String id, Consumer<JobStatus> progress, boolean isTrusting) {
      this.isTrusting = isTrusting;
      this.id = id;
      this.progress = progress;
    }

    /** Whether the last poll showed that the consumer stopped the job and will accept no result. */
    boolean isAbandoned() {
      return abandoned;
    }

    /**
     * Polls the status and sends any voucher that is due. While vouchers are being paid, a
     * coordinator outage returns the last status instead of throwing, because the container ends if
     * this client stops paying.
     */
    private JobStatus statusAndPay() {
      try {
        JsonNode job = api.get("/v1/jobs/" + id);
        JobStatus status = read(job);
        JobStatus.Attempt newest = status.newest();
        abandoned = newest.metered().isPresent() && !newest.hasResult() && refusesAcceptance(job);
        paying = Optional.of(status).filter(vouchers::isPaying);
        paying.ifPresent(vouchers::pay);
        return status;
      } catch (ConsumerException e) {
        return paying.filter(_ -> isOutage(e)).orElseThrow(() -> e);
      }
    }

    /** Polls the status, and accepts a waiting container result if automatic acceptance is on. */
    JobStatus poll() {
      JobStatus status = statusAndPay();
      if (isTrusting && accepts(status)) {
        var _ = results.accept(status.orderHash(), status.newest().jobId());
      }
      String line = status.unmetered().toString();
      if (!line.equals(last)) {
        progress.accept(status);
        last = line;
      }
      return status;
    }
  }

  private static boolean isOutage(ConsumerException e) {
    return e.reason()
        .matches(".*_(UNREACHABLE|UNAVAILABLE)|HTTP_(5..|429)|TOO_BUSY|INTERNAL.*|NOT_RUNNING");
  }

  /** Whether a container's result waits for this consumer's acceptance. */
  private boolean accepts(JobStatus status) {
    JobStatus.Attempt newest = status.newest();
    boolean waits =
        newest.hasResult()
            && newest.verdict().isEmpty()
            && !status.settled()
            && !results.isAccepted(newest.jobId());
    return waits
        && store
            .known(status.orderHash())
            .filter(order -> order.toSpec().needsAcceptance())
            .isPresent()
        && store.chosen(status.orderHash()).filter(o -> !o.equals(status.orderHash())).isEmpty();
  }

  public static void pause() {
    try {
      Thread.sleep(Duration.ofMillis(250));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConsumerException(
          "INTERRUPTED", "Interrupted. Nothing is lost; run the command again.", e);
    }
  }
}
