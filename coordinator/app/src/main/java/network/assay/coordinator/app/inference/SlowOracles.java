package network.assay.coordinator.app.inference;

import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;

/**
 * Limits how long a query waits for an oracle after 2f+1 others have answered. A distant oracle may
 * hold the only result of an audit, so it gets some time. A hung one can add 2 s to one query, and
 * a twentieth to a series of them. Thread-safe.
 */
final class SlowOracles {
  private static final Duration WAIT_MAX = Duration.ofSeconds(2);
  private static final int RECOVERY_FACTOR = 20;
  private static final int ORACLES_MAX = 256;

  /** By TLS pin: when the oracle has all of its time again. */
  private final Map<Bytes32, Long> recoveredAtNs = BoundedMap.lru(ORACLES_MAX);

  private final LongSupplier clockNs;

  SlowOracles(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  synchronized Duration timeLeft(Bytes32 pin) {
    return WAIT_MAX.minusNanos(Math.min(WAIT_MAX.toNanos(), recoveryNs(pin) / RECOVERY_FACTOR));
  }

  synchronized void waited(Bytes32 pin, Duration time) {
    long addedNs = time.toNanos() * RECOVERY_FACTOR;
    recoveredAtNs.put(pin, clockNs.getAsLong() + recoveryNs(pin) + addedNs);
  }

  private long recoveryNs(Bytes32 pin) {
    long nowNs = clockNs.getAsLong();
    return Math.max(0, recoveredAtNs.getOrDefault(pin, nowNs) - nowNs);
  }
}
