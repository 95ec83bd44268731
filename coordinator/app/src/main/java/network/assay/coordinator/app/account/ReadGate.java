package network.assay.coordinator.app.account;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.service.limit.RateLimiter;
import network.assay.coordinator.app.problem.RefusedException;

/**
 * Shares the reads of accounts between callers. Each takes up to dozens of requests to the RPC
 * endpoint that sales depend on.
 */
public final class ReadGate {
  private static final int READS_AT_ONCE = 4;
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);

  /** Enough for 20 open account pages behind one address. It also bounds a caller's queue. */
  private static final int READS_PER_MINUTE = 120;

  private final LongSupplier clockMs;
  private final RateLimiter<String> rate = RateLimiter.perMinute(READS_PER_MINUTE);
  private final Set<String> readers = new HashSet<>();

  /** A caller waits here with one read at a time, so callers take turns. */
  private final Semaphore slots = new Semaphore(READS_AT_ONCE, true);

  public ReadGate(LongSupplier clockMs) {
    this.clockMs = clockMs;
  }

  public <T> T pass(String caller, Supplier<T> read) throws InterruptedException {
    if (rate.retryAfterS(caller, clockMs.getAsLong()) > 0) {
      throw tooBusy("%d accounts a minute for each caller".formatted(READS_PER_MINUTE));
    }
    long endNs = System.nanoTime() + WAIT_MAX.toNanos();
    enter(caller, endNs);
    try {
      return inSlot(read, endNs);
    } finally {
      leave(caller);
    }
  }

  private <T> T inSlot(Supplier<T> read, long endNs) throws InterruptedException {
    if (!slots.tryAcquire(endNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      throw tooBusy("%d accounts at once".formatted(READS_AT_ONCE));
    }
    try {
      return read.get();
    } finally {
      slots.release();
    }
  }

  private synchronized void enter(String caller, long endNs) throws InterruptedException {
    while (!readers.add(caller)) {
      long leftNs = endNs - System.nanoTime();
      if (leftNs <= 0) {
        throw tooBusy("one account at a time for each caller");
      }
      TimeUnit.NANOSECONDS.timedWait(this, leftNs);
    }
  }

  private synchronized void leave(String caller) {
    readers.remove(caller);
    notifyAll();
  }

  private static RefusedException tooBusy(String limit) {
    return RefusedException.unavailable(
        "TOO_BUSY", "This coordinator reads %s. Try again shortly.".formatted(limit));
  }
}
