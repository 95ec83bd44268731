package network.assay.contracts.service.stats;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.protocol.Address;

/** One job's events in chain order, from which its state at any block is folded. */
final class JobHistory {
  private static final BigInteger BPS = BigInteger.valueOf(10_000);

  private record Step(long block, AssayEvent event, String tx) {}

  /** The settlement's immutable terms. */
  record FeeTerms(int feeBps, long bucketS) {
    BigInteger feeOf(BigInteger paid) {
      return paid.multiply(BigInteger.valueOf(feeBps)).divide(BPS);
    }

    /** A bucket matures one second after its end. */
    long finalS(long heldUntilS) {
      return Math.ceilDiv(heldUntilS, bucketS) * bucketS + 1;
    }
  }

  private final long jobId;
  private final List<Step> steps = new ArrayList<>(2);
  private boolean ended;

  JobHistory(long jobId) {
    this.jobId = jobId;
  }

  void add(long block, AssayEvent event, String tx) {
    steps.add(new Step(block, event, tx));
    ended = ended || hasEnded();
  }

  void dropAbove(long block) {
    if (steps.removeIf(step -> step.block() > block)) {
      ended = hasEnded();
    }
  }

  private boolean hasEnded() {
    return tally(Long.MAX_VALUE, _ -> 0).endedS != null;
  }

  boolean isEmpty() {
    return steps.isEmpty();
  }

  /** False only if the job began after these blocks or ended before them. */
  boolean mayOverlap(long firstBlock, long lastBlock) {
    return steps.getFirst().block() <= lastBlock
        && (!ended || steps.getLast().block() >= firstBlock);
  }

  JobTally tally(long block, LongUnaryOperator timeOf) {
    JobTally tally = new JobTally(jobId);
    upTo(block)
        .forEach(step -> tally.add(step.event(), timeOf.applyAsLong(step.block()), step.tx()));
    return tally;
  }

  private List<Step> upTo(long block) {
    return steps.stream().filter(step -> step.block() <= block).toList();
  }

  /** The chain time up to which the job may run on its escrow; 0 before a device accepts it. */
  long runUntilS(long block) {
    long untilS = 0;
    for (Step step : upTo(block)) {
      untilS =
          switch (step.event()) {
            case AssayEvent.JobOpened e -> e.runUntil();
            case AssayEvent.JobAccepted e -> e.runUntil();
            case AssayEvent.RateJobOpened e -> e.runUntil();
            case AssayEvent.ToppedUp e -> e.runUntil();
            case AssayEvent.JobStopping e -> e.runUntil();
            default -> untilS;
          };
    }
    return untilS;
  }

  /**
   * The fees of every verdict up to {@code lastBlock} that is not under dispute, and of the
   * vouchers from {@code firstBlock} on.
   */
  List<FinalFee> fees(long firstBlock, long lastBlock, FeeTerms terms, LongUnaryOperator timeOf) {
    JobTally job = tally(lastBlock, _ -> 0);
    Address provider = job.provider;
    Address device = job.device;
    if (provider == null || device == null) {
      return List.of();
    }
    List<FinalFee> fees = new ArrayList<>();
    for (Held held : verdicts(lastBlock, timeOf)) {
      fees.add(
          new FinalFee(provider, device, terms.feeOf(held.paid()), terms.finalS(held.untilS())));
    }
    for (Step step : upTo(lastBlock)) {
      if (step.block() >= firstBlock && step.event() instanceof AssayEvent.VoucherPaid voucher) {
        fees.add(new FinalFee(provider, device, voucher.fee(), timeOf.applyAsLong(step.block())));
      }
    }
    return fees;
  }

  private record Held(BigInteger paid, long untilS) {}

  /** A dispute is always about the job's latest verdict. It holds that pay until the ruling. */
  private List<Held> verdicts(long block, LongUnaryOperator timeOf) {
    List<Held> held = new ArrayList<>();
    for (Step step : upTo(block)) {
      switch (step.event()) {
        case AssayEvent.JobReported e -> held.add(new Held(e.paid(), e.challengeUntil()));
        case AssayEvent.RateVerdict e -> held.add(new Held(e.paid(), e.challengeUntil()));
        case AssayEvent.DisputeOpened _ when !held.isEmpty() ->
            held.add(new Held(BigInteger.ZERO, held.removeLast().untilS()));
        case AssayEvent.DisputeResolved e when !held.isEmpty() -> {
          long ruledS = timeOf.applyAsLong(step.block());
          held.add(new Held(e.paid(), Math.max(held.removeLast().untilS(), ruledS)));
        }
        default -> {}
      }
    }
    return held;
  }
}
