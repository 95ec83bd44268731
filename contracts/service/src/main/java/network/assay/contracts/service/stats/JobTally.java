package network.assay.contracts.service.stats;

import java.math.BigInteger;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.VerdictCode;
import org.jspecify.annotations.Nullable;

/**
 * The payments and timestamps of one job, accumulated from its events in chain order. The fields
 * are public so that a database can store and restore a tally.
 */
public final class JobTally {
  public final long jobId;

  /** The pricing unit: {@link Offer#FIXED}, {@link Offer#RATE}, or 2 for a price per request. */
  public int unit;

  public @Nullable Bytes32 orderHash;
  public @Nullable Address consumer;

  /** When the job was funded, in seconds of chain time. */
  public @Nullable Long orderedS;

  public @Nullable String orderedTx;
  public @Nullable Address provider;
  public @Nullable Address device;
  public BigInteger price = BigInteger.ZERO;

  /** When a device accepted the job, in seconds of chain time, or null if none has. */
  public @Nullable Long begunS;

  public @Nullable String begunTx;
  public @Nullable Long endedS;
  public @Nullable String endedTx;

  /** The verdict's {@link VerdictCode#code}, or 0 if there is no verdict. */
  public int verdict;

  /** The part of {@link #paid} that the last verdict paid. */
  public BigInteger part = BigInteger.ZERO;

  public BigInteger paid = BigInteger.ZERO;
  public BigInteger refunded = BigInteger.ZERO;
  public BigInteger slashed = BigInteger.ZERO;
  public @Nullable String slashedTx;

  public JobTally(long jobId) {
    this.jobId = jobId;
  }

  public void add(AssayEvent event, long atS, String tx) {
    switch (event) {
      case AssayEvent.JobFunded e -> order(e.orderHash(), e.consumer(), atS, tx);
      case AssayEvent.JobAssigned e -> join(e.provider(), e.device(), e.price());
      case AssayEvent.JobAccepted e -> begin(atS, tx);
      case AssayEvent.JobOpened e -> {
        order(e.orderHash(), e.consumer(), atS, tx);
        join(e.provider(), e.device(), e.price());
        begin(atS, tx);
      }
      case AssayEvent.RateJobOpened e -> {
        unit = e.unit();
        order(e.orderHash(), e.consumer(), atS, tx);
        join(e.provider(), e.device(), e.price());
        begin(atS, tx);
      }
      default -> addEnding(event, atS, tx);
    }
  }

  private void addEnding(AssayEvent event, long atS, String tx) {
    switch (event) {
      // A verdict for a job that was already refunded changes neither the totals nor the end time.
      case AssayEvent.JobReported e when endedS != null -> verdict = e.code();
      case AssayEvent.RateVerdict e when endedS != null -> {
        verdict = e.code();
        part = e.paid();
      }
      case AssayEvent.JobReported e -> {
        judge(e.code(), e.paid(), e.paid(), price.subtract(e.paid()));
        end(atS, tx);
      }
      case AssayEvent.RateVerdict e -> {
        judge(e.code(), e.paid(), e.cumulative(), e.refunded());
        if (e.code() != VerdictCode.CHECKPOINT.code()) {
          end(atS, tx);
        }
      }
      case AssayEvent.VoucherPaid e -> paid = e.paid();
      case AssayEvent.RateJobClosed e -> {
        paid = e.paid();
        end(atS, tx);
      }
      case AssayEvent.JobExpired e -> end(atS, tx);
      case AssayEvent.JobFailed e -> end(atS, tx);
      case AssayEvent.JobCancelled e -> end(atS, tx);
      case AssayEvent.JobRefunded e -> giveBack(e.amount());
      case AssayEvent.DisputeResolved e -> rule(e, atS, tx);
      case AssayEvent.JobSlashed e -> {
        slashed = slashed.add(e.taken());
        slashedTx = tx;
      }
      default -> {}
    }
  }

  private void order(Bytes32 hash, Address by, long atS, String tx) {
    orderHash = hash;
    consumer = by;
    orderedS = atS;
    orderedTx = tx;
  }

  private void join(Address by, Address with, BigInteger at) {
    provider = by;
    device = with;
    price = at;
  }

  private void begin(long atS, String tx) {
    begunS = atS;
    begunTx = tx;
  }

  private void end(long atS, String tx) {
    endedS = atS;
    endedTx = tx;
  }

  private void judge(int code, BigInteger now, BigInteger all, BigInteger back) {
    verdict = code;
    part = now;
    paid = all;
    refunded = refunded.add(back);
  }

  /**
   * Adds a refund to the total. A fixed-price job's refund before its end is not counted, because
   * it only returns unused escrow.
   */
  private void giveBack(BigInteger amount) {
    if (endedS != null || unit != Offer.FIXED) {
      refunded = refunded.add(amount);
    }
  }

  /**
   * Returns the seconds of device time that were paid for. For a fixed-price job, that is the time
   * from its start to its end. For a job paid by the second, it is the pay divided by the price.
   * For a job paid by the request, it is 0.
   */
  public long soldS() {
    if (paid.signum() == 0 || begunS == null || endedS == null) {
      return 0;
    }
    return switch (unit) {
      case Offer.FIXED -> endedS - begunS;
      case Offer.RATE -> paid.divide(price).longValueExact();
      default -> 0;
    };
  }

  private void rule(AssayEvent.DisputeResolved ruling, long atS, String tx) {
    if (ruling.upheld()) {
      return;
    }
    BigInteger more = ruling.paid().subtract(part);
    judge(ruling.code(), ruling.paid(), paid.add(more), more.negate());
    if (endedS == null) {
      end(atS, tx);
    }
  }
}
