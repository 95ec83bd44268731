package network.assay.testchain.bench.sharing;

import java.util.List;

/** The sales totals of one GPU. */
final class Tally {
  /** The revenue, in token base units. */
  long revenue;

  long requests;
  long rentals;
  long waitedMs;
  long longestWaitMs;

  void addRequest(long amount, long waitMs) {
    revenue += amount;
    requests++;
    waitedMs += waitMs;
    longestWaitMs = Math.max(longestWaitMs, waitMs);
  }

  void addRental(long amount) {
    revenue += amount;
    rentals++;
  }

  static Tally sum(List<Tally> parts) {
    Tally sum = new Tally();
    for (Tally part : parts) {
      sum.revenue += part.revenue;
      sum.requests += part.requests;
      sum.rentals += part.rentals;
      sum.waitedMs += part.waitedMs;
      sum.longestWaitMs = Math.max(sum.longestWaitMs, part.longestWaitMs);
    }
    return sum;
  }
}
