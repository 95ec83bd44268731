package network.assay.contracts.client.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reading of the chain that outlasts an outage. If the endpoint fails or is slow, callers get the
 * previous value. Only the first reading waits for the endpoint, and can fail. Thread-safe.
 */
public final class LastKnown<T> implements Supplier<T> {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Supplier<T> read;
  private volatile @Nullable T last;

  /** The reading under way, which all callers share. */
  private @Nullable CompletableFuture<T> reading;

  private long startedNs;

  public LastKnown(Supplier<T> read) {
    this.read = read;
  }

  @Override
  public T get() {
    T known = last;
    if (known == null) {
      return readNow();
    }
    try {
      return freshOr(known).join();
    } catch (CompletionException _) {
      return known;
    }
  }

  /** Waits for a fresh value, and fails if there is none. */
  public T readNow() {
    T value = read.get();
    last = value;
    return value;
  }

  private synchronized CompletableFuture<T> freshOr(T known) {
    if (reading == null || reading.isDone()) {
      startedNs = System.nanoTime();
      reading = CompletableFuture.supplyAsync(this::readNow, Thread::startVirtualThread);
    }
    long leftNs = startedNs + TIMEOUT.toNanos() - System.nanoTime();
    return reading.copy().completeOnTimeout(known, leftNs, TimeUnit.NANOSECONDS);
  }
}
