package network.assay.testchain.bench.year;

import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;

/**
 * The sizes of a run, and its results. The full size has a goal, and the tenth is its peer.
 *
 * @param percent the share of the full size that this run takes
 */
record Rows(int percent, Results results, Progress progress) {
  /** One measured quantity. */
  record Row(String name, long goal, String unit) {}

  int scaled(int full, Size size) {
    long divisor = size == Size.TENTH ? 1_000 : 100;
    return Math.toIntExact(Math.ceilDiv((long) full * percent, divisor));
  }

  /** Also prints the value, so that a later part's failure does not lose it. */
  void add(Row row, Size size, long value) {
    String name = size == Size.TENTH ? row.name() + ", at a tenth" : row.name();
    progress.say("%s: %,d %s".formatted(name, value, row.unit()));
    figure(name, value);
    if (size == Size.TENTH) {
      results.peers().put(row.name(), "%,d %s at a tenth of the size".formatted(value, row.unit()));
    } else {
      results.goals().add(BenchReport.Goal.atMost(name, value, row.goal(), row.unit()));
    }
  }

  void figure(String name, long value) {
    results.figures().put(name, value);
  }
}
