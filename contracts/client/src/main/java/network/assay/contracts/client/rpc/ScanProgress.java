package network.assay.contracts.client.rpc;

import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a long scan of blocks every few seconds. */
public final class ScanProgress {
  private static final Logger LOG = LoggerFactory.getLogger(ScanProgress.class);
  private static final Duration EVERY = Duration.ofSeconds(5);

  private static volatile Consumer<String> output = line -> LOG.info("{}", line);

  private final long startedNs = System.nanoTime();
  private long reportedNs = startedNs;
  private long done;
  private boolean advised;

  /** Sends every report of this process to a terminal, for a command that shows no log. */
  public static void reportTo(Consumer<String> terminal) {
    output = terminal;
  }

  static void report(String line) {
    output.accept(line);
  }

  /**
   * Counts blocks, and reports if it is time.
   *
   * @param blocks read since the last call
   * @param left the most blocks that remain
   * @param narrow whether the endpoint's range limit is what makes the scan slow
   */
  public void advanced(long blocks, long left, boolean narrow) {
    done += blocks;
    long nowNs = System.nanoTime();
    if (left <= 0 || done == 0 || nowNs - reportedNs < EVERY.toNanos()) {
      return;
    }
    reportedNs = nowNs;
    long minutes = (long) Math.ceil((nowNs - startedNs) / 60e9 * left / done);
    output.accept(
        String.format(
            Locale.ROOT,
            "Reading events: %,d blocks done, at most %,d left (%,d min).",
            done,
            left,
            minutes));
    if (narrow && !advised) {
      advised = true;
      output.accept("The RPC endpoint allows only narrow log ranges. Add one with a wider range.");
    }
  }
}
