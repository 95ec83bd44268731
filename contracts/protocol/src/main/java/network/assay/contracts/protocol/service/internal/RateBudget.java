package network.assay.contracts.protocol.service.internal;

import java.util.concurrent.TimeUnit;

/** A token bucket that holds one second's worth of bytes or requests. Thread-safe. */
public final class RateBudget {
  private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

  private final long perS;
  private long fullAtNs;

  public RateBudget(long perS, long nowNs) {
    this.perS = perS;
    this.fullAtNs = nowNs;
  }

  /** Takes the amount in any case, and returns how long its user must wait first. */
  public synchronized long reserveNs(int amount, long nowNs) {
    fullAtNs = fullAfter(amount, nowNs);
    return Math.max(0, fullAtNs - nowNs - SECOND_NS);
  }

  /** Takes one token if there is one. */
  public synchronized boolean tryTake(long nowNs) {
    long laterNs = fullAfter(1, nowNs);
    if (laterNs - nowNs > SECOND_NS) {
      return false;
    }
    fullAtNs = laterNs;
    return true;
  }

  private long fullAfter(int amount, long nowNs) {
    return nowNs + Math.max(0, fullAtNs - nowNs) + amount * SECOND_NS / perS;
  }
}
