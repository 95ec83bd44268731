package network.assay.contracts.service.limit;

import java.util.Map;
import network.assay.contracts.protocol.cache.BoundedMap;

/** A token bucket for each of the 10,000 most recently seen keys. Thread-safe. */
public final class RateLimiter<K> {
  private static final int KEYS_MAX = 10_000;

  private final Map<K, Long> fullAtMs = BoundedMap.lru(KEYS_MAX);
  private final long intervalMs;
  private final long burstMs;

  /** Allows one request for each interval, and {@code burstMs / intervalMs} at once. */
  public RateLimiter(long intervalMs, long burstMs) {
    this.intervalMs = Math.max(1, intervalMs);
    this.burstMs = Math.max(this.intervalMs, burstMs);
  }

  /** Allows this many requests a minute, half of them at once. */
  public static <K> RateLimiter<K> perMinute(int requests) {
    return new RateLimiter<>(60_000 / requests, 30_000);
  }

  /** Takes a token and returns 0, or returns the seconds after which to retry. */
  public synchronized long retryAfterS(K key, long nowMs) {
    long untilMs = Math.max(fullAtMs.getOrDefault(key, nowMs), nowMs) + intervalMs;
    long overMs = untilMs - nowMs - burstMs;
    if (overMs > 0) {
      return 1 + overMs / 1_000;
    }
    fullAtMs.put(key, untilMs);
    return 0;
  }

  /** Takes tokens for work that is already done, even beyond the burst. */
  public synchronized void charge(K key, int tokens, long nowMs) {
    fullAtMs.put(key, Math.max(fullAtMs.getOrDefault(key, nowMs), nowMs) + tokens * intervalMs);
  }
}
