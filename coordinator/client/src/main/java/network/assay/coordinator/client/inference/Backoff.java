package network.assay.coordinator.client.inference;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** The pauses between the retries of one call, within its deadline. */
final class Backoff {
  private static final long FIRST_MS = 2_000;
  private static final long LONGEST_MS = 30_000;

  /** Lets time pass on the client's clock. */
  interface Sleep {
    void sleep(Duration time) throws InterruptedException;
  }

  private final InferenceClient.Builder settings;
  private final Instant deadline;
  private long nextMs = FIRST_MS;

  Backoff(InferenceClient.Builder settings, Duration timeout) {
    this.settings = settings;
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
}
