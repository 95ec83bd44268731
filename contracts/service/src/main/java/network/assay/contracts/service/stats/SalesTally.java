package network.assay.contracts.service.stats;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import network.assay.contracts.protocol.Offer;

/** Adds up one device's jobs and inference into its {@link DeviceSales} of a span. */
final class SalesTally {
  private record Interval(long fromS, long toS) {}

  private final long fromS;
  private final long toS;
  private final List<Interval> sold = new ArrayList<>();
  private BigInteger paid = BigInteger.ZERO;
  private long paidS;
  private long inferenceToS;

  SalesTally(long fromS, long toS) {
    this.fromS = fromS;
    this.toS = toS;
  }

  void add(JobTally job, long runUntilS) {
    Long begunS = job.begunS;
    Long endedS = job.endedS;
    if (begunS == null || (job.unit != Offer.FIXED && job.unit != Offer.RATE)) {
      return;
    }
    long untilS = endedS == null ? runUntilS : Math.min(endedS, begunS + job.soldS());
    Interval inside = new Interval(Math.max(begunS, fromS), Math.min(untilS, toS));
    long insideS = Math.max(0, inside.toS() - inside.fromS());
    if (insideS > 0) {
      sold.add(inside);
    }
    if (job.unit == Offer.RATE) {
      price(job.price.multiply(BigInteger.valueOf(insideS)), insideS);
    } else if (endedS != null && endedS >= fromS && endedS < toS) {
      price(job.paid, job.soldS());
    }
  }

  /**
   * A window is known only once it is cleared, so its busy time counts from then on, after that of
   * earlier windows. It is too rough for a price.
   */
  void addWindow(long clearedS, long busyS) {
    long begunS = Math.max(clearedS, inferenceToS);
    inferenceToS = begunS + busyS;
    sold.add(new Interval(Math.clamp(begunS, fromS, toS), Math.clamp(inferenceToS, fromS, toS)));
  }

  private void price(BigInteger amount, long seconds) {
    paid = paid.add(amount);
    paidS += seconds;
  }

  DeviceSales sales() {
    sold.sort(Comparator.comparingLong(Interval::fromS));
    long soldS = 0;
    long countedToS = fromS;
    for (Interval interval : sold) {
      soldS += Math.max(0, interval.toS() - Math.max(interval.fromS(), countedToS));
      countedToS = Math.max(countedToS, interval.toS());
    }
    return new DeviceSales(soldS, paid, paidS);
  }
}
