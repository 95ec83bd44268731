package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobOutcome;
import org.jspecify.annotations.Nullable;

/** Rebuilds a job's {@link JobCard} and {@link JobOutcome} from its events, in chain order. */
public final class JobCardFold {
  private @Nullable Bytes32 orderHash;
  private Bytes32 offerHash = Bytes32.ZERO;
  private Address consumer = Address.ZERO;
  private Address provider = Address.ZERO;
  private long deviceIndex;
  private BigInteger amount = BigInteger.ZERO;
  private @Nullable JobOutcome outcome;
  private @Nullable BigInteger moved;
  private boolean refundedFirst;
  private long liableUntil;

  public void take(AssayEvent.OfJob event) {
    switch (event) {
      case AssayEvent.JobFunded funded -> {
        orderHash = funded.orderHash();
        consumer = funded.consumer();
        amount = funded.amount();
      }
      case AssayEvent.JobAssigned joined -> {
        offerHash = joined.offerHash();
        provider = joined.provider();
        deviceIndex = joined.deviceIndex();
        amount = joined.price();
      }
      case AssayEvent.JobOpened opened -> {
        orderHash = opened.orderHash();
        consumer = opened.consumer();
        offerHash = opened.offerHash();
        provider = opened.provider();
        deviceIndex = opened.deviceIndex();
        amount = opened.price();
      }
      case AssayEvent.RateJobOpened opened -> {
        orderHash = opened.orderHash();
        consumer = opened.consumer();
        offerHash = opened.offerHash();
        provider = opened.provider();
        deviceIndex = opened.deviceIndex();
        amount = opened.price();
      }
      case AssayEvent.JobReported reported -> {
        liableUntil = 0;
        outcome =
            new JobOutcome(
                reported.code(), reported.paid(), reported.resultHash(), reported.challengeUntil());
      }
      case AssayEvent.RateVerdict verdict -> {
        outcome =
            new JobOutcome(
                verdict.code(), verdict.paid(), verdict.resultHash(), verdict.challengeUntil());
        moved = verdict.paid().add(verdict.refunded());
        liableUntil = 0;
      }
      case AssayEvent.LockHeld held -> {
        refundedFirst = true;
        liableUntil = held.liableUntil();
      }
      case AssayEvent.LockReleased _ -> liableUntil = 0;
      default -> {} // Other events change neither the JobCard nor the outcome.
    }
  }

  /** Returns the job's record, or empty if the job has not been funded. */
  public Optional<JobCard> card() {
    return orderHash == null
        ? Optional.empty()
        : Optional.of(
            new JobCard(
                JobCard.termsOf(orderHash, offerHash), consumer, provider, deviceIndex, amount));
  }

  /**
   * Returns the most that the provider can be paid if a dispute changes the latest verdict. This is
   * the job's price or, for a metered job, that verdict's payment plus its refund.
   */
  BigInteger decided() {
    return moved == null ? amount : moved;
  }

  /** Whether the job was refunded while oracles could still report it as FRAUD. */
  public boolean refundedFirst() {
    return refundedFirst;
  }

  /** Returns the time until which a refunded job can still get the verdict FRAUD, or else 0. */
  public long liableUntil() {
    return liableUntil;
  }

  /** Returns the outcome of the latest verdict, or empty if the job has not been reported. */
  public Optional<JobOutcome> outcome() {
    return Optional.ofNullable(outcome);
  }
}
