package network.assay.coordinator.app.uploads;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Memory for request bodies, shared between senders: addresses or wallets. Unfinished uploads are
 * displaced when it runs out. Complete bodies cannot be, so a sender gets no further one while it
 * holds more than is left for the others. Thread-safe.
 */
public final class BodyPool {
  /** A wait leaves this part of the pool for the bodies that arrive meanwhile. */
  private static final int WAITING_PART = 4;

  private final String name;
  private final long capacityBytes;
  private final int uploadsMax;
  private final LongSupplier clockMs;

  /** Oldest first. A displaced upload stays, because it holds a thread until its read returns. */
  private final Set<Lease> unfinished = new LinkedHashSet<>();

  private final Map<String, Long> completeBySender = new HashMap<>();
  private long completeBytes;
  private long usedBytes;

  /**
   * An empty pool.
   *
   * @param name tells a refused client which limit it met
   * @param uploadsMax bounds a sender's unfinished uploads, because each holds a connection
   */
  public BodyPool(String name, long capacityBytes, int uploadsMax, LongSupplier clockMs) {
    this.name = name;
    this.capacityBytes = capacityBytes;
    this.uploadsMax = uploadsMax;
    this.clockMs = clockMs;
  }

  /** Starts an upload. {@code onDisplaced} must free its memory without blocking. */
  synchronized Lease open(String sender, Runnable onDisplaced) {
    if (unfinished.stream().filter(lease -> lease.sender.equals(sender)).count() >= uploadsMax) {
      throw overloaded();
    }
    Lease lease = new Lease(sender, onDisplaced);
    unfinished.add(lease);
    return lease;
  }

  /**
   * Displaces the oldest upload of the sender with the largest sum of size times age. By size
   * alone, a busy client's burst would lose against stalled uploads from many addresses.
   */
  private void displaceOneFor(Lease growing) {
    long nowMs = clockMs.getAsLong();
    Map<String, Long> byteMs = new HashMap<>();
    unfinished.forEach(lease -> byteMs.merge(lease.sender, lease.byteMs(nowMs), Long::sum));
    Lease victim =
        unfinished.stream()
            .filter(lease -> lease.bytes > 0 || lease.equals(growing))
            .max(Comparator.comparingLong(lease -> byteMs.getOrDefault(lease.sender, 0L)))
            .orElseThrow();
    victim.displaced = true;
    victim.free();
    victim.onDisplaced.run();
  }

  /** Waits until a sender's share has room for a body that has arrived, and takes that room. */
  synchronized Lease await(String sender, long bytes, Duration timeout)
      throws InterruptedException {
    long endNs = System.nanoTime() + timeout.toNanos();
    while (exceedsShare(sender, bytes + capacityBytes / WAITING_PART)) {
      if (bytes > capacityBytes / 2 || System.nanoTime() - endNs >= 0) {
        throw overloaded();
      }
      TimeUnit.NANOSECONDS.timedWait(this, endNs - System.nanoTime());
    }
    Lease lease = new Lease(sender, () -> {});
    unfinished.add(lease);
    lease.grow(bytes);
    lease.complete();
    return lease;
  }

  private boolean exceedsShare(String sender, long spareBytes) {
    return completeBySender.getOrDefault(sender, 0L) + spareBytes > capacityBytes - completeBytes;
  }

  private RequestRefused overloaded() {
    return new RequestRefused(
        503,
        "OVERLOADED",
        "",
        "This coordinator has room for %d MB of %s and %d uploads from each sender, and your share is in use. Retry shortly."
            .formatted(capacityBytes / 1_000_000, name, uploadsMax));
  }

  /** The memory of one body. Its methods throw {@code OVERLOADED} once it is displaced. */
  final class Lease implements AutoCloseable {
    private final String sender;
    private final Runnable onDisplaced;
    private final long startMs = clockMs.getAsLong();
    private long bytes;
    private boolean displaced;

    private Lease(String sender, Runnable onDisplaced) {
      this.sender = sender;
      this.onDisplaced = onDisplaced;
    }

    private long byteMs(long nowMs) {
      return bytes * Math.max(1, nowMs - startMs);
    }

    /** Memory is charged as the bytes arrive, so announcing a large body reserves none. */
    void grow(long moreBytes) {
      synchronized (BodyPool.this) {
        while (!displaced && usedBytes + moreBytes > capacityBytes) {
          displaceOneFor(this);
        }
        if (displaced) {
          throw overloaded();
        }
        bytes += moreBytes;
        usedBytes += moreBytes;
      }
    }

    /** Keeps the memory until {@link #close}, unless the sender already has its share. */
    void complete() {
      synchronized (BodyPool.this) {
        if (displaced || exceedsShare(sender, 0)) {
          displaced = true;
          close();
          throw overloaded();
        }
        unfinished.remove(this);
        addComplete(bytes);
      }
    }

    private void addComplete(long changeBytes) {
      completeBytes += changeBytes;
      completeBySender.merge(sender, changeBytes, Long::sum);
      completeBySender.remove(sender, 0L);
    }

    @Override
    public void close() {
      synchronized (BodyPool.this) {
        if (!unfinished.remove(this)) {
          addComplete(-bytes);
        }
        free();
        BodyPool.this.notifyAll();
      }
    }

    private void free() {
      usedBytes -= bytes;
      bytes = 0;
    }
  }
}
