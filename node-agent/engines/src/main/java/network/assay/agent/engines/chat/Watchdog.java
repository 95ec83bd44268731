package network.assay.agent.engines.chat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** Notices an engine that has requests but makes no progress. Thread-safe. */
final class Watchdog {
  static final Duration WITHDRAW_AFTER = Duration.ofSeconds(60);

  /** One batch of a long prompt can take minutes on a CPU. */
  static final Duration RESTART_AFTER = Duration.ofMinutes(3);

  private final LongSupplier clockNs;
  private final AtomicInteger running = new AtomicInteger();
  private volatile long progressNs;

  Watchdog(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  synchronized void begin() {
    if (running.get() == 0) {
      progress();
    }
    running.incrementAndGet();
  }

  void end() {
    running.decrementAndGet();
  }

  void progress() {
    progressNs = clockNs.getAsLong();
  }

  boolean isSilentFor(Duration time) {
    return running.get() > 0 && clockNs.getAsLong() - progressNs > time.toNanos();
  }
}
