package network.assay.oracle.node.chain;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.JobCardFold;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.verify.ChainJob;
import network.assay.oracle.verify.Metering;
import network.assay.oracle.verify.replica.SeatOnChain;

/** Rebuilds a job's state by applying its events in chain order. */
final class JobFold {
  private final long jobId;
  private JobState state = JobState.NONE;
  private Bytes32 orderHash = Bytes32.ZERO;
  private Bytes32 offerHash = Bytes32.ZERO;
  private Address device = Address.ZERO;
  private BigInteger price = BigInteger.ZERO;
  private long epoch;
  private long acceptedAt;
  private long deadlineS;
  private long runUntil;
  private long fundedBlock;
  private BigInteger vouched = BigInteger.ZERO;
  private final JobCardFold cards = new JobCardFold();
  private final long closeWindowS;
  private final long liabilityWindowS;

  /**
   * @param closeWindowS how long after a metered job's end a verdict is still accepted
   */
  JobFold(long jobId, long closeWindowS, long liabilityWindowS) {
    this.liabilityWindowS = liabilityWindowS;
    this.jobId = jobId;
    this.closeWindowS = closeWindowS;
  }

  /** Applies an event that was emitted in {@code block}, whose timestamp is {@code atS}. */
  void take(AssayEvent.OfJob event, long block, long atS) {
    cards.take(event);
    switch (event) {
      case AssayEvent.JobFunded funded -> {
        state = JobState.FUNDED;
        orderHash = funded.orderHash();
        deadlineS = funded.deadline();
        fundedBlock = block;
      }
      case AssayEvent.JobAssigned assigned -> {
        state = JobState.ASSIGNED;
        offerHash = assigned.offerHash();
        device = assigned.device();
        price = assigned.price();
        deadlineS = assigned.acceptUntil();
      }
      case AssayEvent.JobOpened opened -> {
        state = JobState.RUNNING;
        orderHash = opened.orderHash();
        offerHash = opened.offerHash();
        device = opened.device();
        price = opened.price();
        epoch = opened.epoch();
        deadlineS = opened.runUntil();
        acceptedAt = atS;
      }
      case AssayEvent.RateJobOpened opened -> {
        state = JobState.RUNNING;
        orderHash = opened.orderHash();
        offerHash = opened.offerHash();
        device = opened.device();
        price = opened.price();
        // Epoch 0 hides an inference session from the oracles, because it gets no verdict.
        epoch = opened.unit() == Offer.RATE ? opened.epoch() : 0;
        acceptedAt = atS;
        runsUntil(opened.runUntil());
      }
      case AssayEvent.ToppedUp more -> runsUntil(more.runUntil());
      case AssayEvent.JobStopping less -> runsUntil(less.runUntil());
      case AssayEvent.VoucherPaid voucher -> vouched = voucher.paid();
      case AssayEvent.RateVerdict verdict ->
          state =
              verdict.code() == VerdictCode.CHECKPOINT.code()
                  ? JobState.CHECKPOINTED
                  : JobState.REPORTED;
      case AssayEvent.RateJobClosed closed -> state = JobState.REFUNDED;
      case AssayEvent.JobAccepted accepted -> {
        state = JobState.RUNNING;
        epoch = accepted.epoch();
        deadlineS = accepted.runUntil();
        acceptedAt = atS;
      }
      case AssayEvent.WorkCommitted committed -> {
        state = JobState.COMMITTED;
        deadlineS = committed.reportUntil();
      }
      case AssayEvent.ReportTimeExtended extended -> deadlineS = extended.reportUntil();
      case AssayEvent.JobReported reported -> state = JobState.REPORTED;
      case AssayEvent.JobExpired expired -> state = JobState.REFUNDED;
      case AssayEvent.JobFailed failed -> state = JobState.REFUNDED;
      case AssayEvent.JobCancelled cancelled -> state = JobState.CANCELLED;
      case AssayEvent.VerdictSkipped skipped -> {}
      case AssayEvent.JobRefunded refunded -> {}
      case AssayEvent.JobPenalised penalised -> {}
      case AssayEvent.JobSlashed slashed -> {}
      case AssayEvent.LockHeld _, AssayEvent.LockReleased _ -> {}
    }
  }

  private void runsUntil(long atS) {
    runUntil = atS;
    deadlineS = atS + closeWindowS;
  }

  /** Returns the job record that calls to the market contract need, or empty before funding. */
  Optional<JobCard> card() {
    return cards.card();
  }

  /** Returns the job's state in the form used when several providers run copies of one job. */
  SeatOnChain seat() {
    return new SeatOnChain(
        jobId,
        state,
        fundedBlock,
        cards.card().map(JobCard::provider).orElse(Address.ZERO),
        offerHash,
        acceptedAt,
        deadlineS);
  }

  /** Returns the job, or empty until it is accepted: oracles ignore it before that. */
  Optional<JobOnChain> job() {
    if (epoch == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new JobOnChain(
            new ChainJob(
                jobId,
                state,
                orderHash,
                offerHash,
                device,
                price,
                epoch,
                acceptedAt,
                JobIds.isMetered(jobId)
                    ? Optional.of(new Metering(runUntil, vouched))
                    : Optional.empty()),
            deadlineS,
            liableUntilS()));
  }

  private long liableUntilS() {
    boolean running = state == JobState.RUNNING || state == JobState.COMMITTED;
    return running ? deadlineS + liabilityWindowS : cards.liableUntil();
  }
}
