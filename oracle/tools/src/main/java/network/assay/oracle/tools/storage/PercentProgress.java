package network.assay.oracle.tools.storage;

import java.time.Duration;
import java.util.function.Consumer;

/** Prints the progress of long work every few seconds. */
final class PercentProgress {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();

  private final String activity;
  private final long total;
  private final Consumer<String> lines;
  private long printedNanos = System.nanoTime();

  PercentProgress(String activity, long total, Consumer<String> lines) {
    this.activity = activity;
    this.total = total;
    this.lines = lines;
  }

  void reached(long done) {
    if (System.nanoTime() - printedNanos >= INTERVAL_NANOS) {
      printedNanos = System.nanoTime();
      lines.accept("%s: %d %%".formatted(activity, 100 * done / total));
    }
  }
}
