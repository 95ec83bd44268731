package network.assay.oracle.tools.stats;

import java.io.PrintWriter;
import java.time.Duration;

/** Prints how far long work has come, every few seconds. Short work prints nothing. */
final class Progress {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();

  private final PrintWriter err;
  private long lastNanos = System.nanoTime();

  Progress(PrintWriter err) {
    this.err = err;
  }

  void report(String work, long done, long all) {
    if (System.nanoTime() - lastNanos > INTERVAL_NANOS) {
      lastNanos = System.nanoTime();
      err.printf("  %s: %d of %d%n", work, done, all).flush();
    }
  }
}
