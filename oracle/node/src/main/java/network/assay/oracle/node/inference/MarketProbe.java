package network.assay.oracle.node.inference;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.oracle.node.inference.engines.Downtime;
import network.assay.oracle.node.inference.market.Market;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests whether the market can be read. An oracle may still follow blocks while it cannot, but it
 * then neither certifies nor takes openings. Thread-safe.
 */
final class MarketProbe {
  private static final Logger LOG = LoggerFactory.getLogger(MarketProbe.class);
  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final Market market;
  private final Downtime downtime;
  private final InstantSource clock;
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile Instant ranAt = Instant.EPOCH;
  private volatile boolean failed;

  MarketProbe(Market market, Downtime downtime, InstantSource clock) {
    this.market = market;
    this.downtime = downtime;
    this.clock = clock;
  }

  /** Blocks. One failure alone is no outage. */
  void runIfDue() {
    Instant now = clock.instant();
    boolean isDue = Duration.between(ranAt, now).abs().compareTo(failed ? RETRY : INTERVAL) >= 0;
    if (!isDue || !running.compareAndSet(false, true)) {
      return;
    }
    try {
      ranAt = now;
      market.requireReadable();
      failed = false;
      downtime.setOffline(false);
    } catch (RuntimeException e) {
      LOG.debug("The inference market cannot be read: {}", e.getMessage());
      downtime.setOffline(failed);
      failed = true;
    } finally {
      running.set(false);
    }
  }
}
