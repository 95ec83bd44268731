package network.assay.coordinator.client.inference;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import network.assay.oracle.inference.workload.RequestRefused;

/** The pauses between the retries of one call, within its deadline. */
final class Backoff {
  static final int QUICK_RECONNECTS = 5;

  private static final long RECONNECT_MS = 100;
  private static final long FIRST_MS = 2_000;
  private static final long LONGEST_MS = 30_000;

  /** Lets time pass on the client's clock. */
  interface Sleep {
    void sleep(Duration time) throws InterruptedException;
  }

  private final InferenceClient.Builder settings;
  private final Duration timeout;
  private final Instant deadline;
  private Instant outageStart = Instant.MIN;
  private long nextMs = FIRST_MS;

  Backoff(InferenceClient.Builder settings, Duration timeout) {
    this.settings = settings;
    this.timeout = timeout;
    this.deadline = settings.clock.instant().plus(timeout);
  }

  Duration timeLeft() {
    return Duration.between(settings.clock.instant(), deadline);
  }

  boolean isOver() {
    return !timeLeft().isPositive();
  }

  /** Pauses double. They are random, so that requests that were refused together return apart. */
  void pause(Duration retryAfter) throws InterruptedException {
    long pauseMs = retryAfter.toMillis() + ThreadLocalRandom.current().nextLong(nextMs / 2, nextMs);
    nextMs = Math.min(2 * nextMs, LONGEST_MS);
    settings.sleep.sleep(Collections.min(List.of(Duration.ofMillis(pauseMs), timeLeft())));
  }

  void requireTime(RequestRefused cause) {
    if (isOver()) {
      throw Errors.afterWaiting(cause, timeout);
    }
  }

  /** The first pauses are short, because a load balancer soon drops a replica that has died. */
  void awaitCoordinator(int failuresInRow, RequestRefused cause) throws InterruptedException {
    Instant now = settings.clock.instant();
    outageStart = failuresInRow == 1 ? now : outageStart;
    if (failuresInRow <= QUICK_RECONNECTS) {
      settings.sleep.sleep(Duration.ofMillis(RECONNECT_MS << (failuresInRow - 1)));
    } else if (now.isBefore(outageStart.plus(settings.restartWait))) {
      pause(Duration.ZERO);
    } else {
      throw settings.restartWait.isZero()
          ? cause
          : Errors.afterWaiting(cause, settings.restartWait);
    }
  }
}
