package network.assay.oracle.node.app;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.DiskHealth;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Finds out that the node cannot go on, also while it is idle. The process then exits, so that
 * agents stop counting on it and its supervisor restarts it.
 */
final class Watchdog {
  private static final long INTERVAL_MS = 15_000;
  static final int FAILED_WRITES_MAX = 3;

  /** Five minutes. Checks are counted, because a paused machine's event loop does not hang. */
  static final int BLOCKED_CHECKS_MAX = 20;

  private static final Bytes32 TEST_DIGEST = Keccak.hashUtf8("assay/oracle/signer-test");

  private final RetryingSigner key;
  private final DiskHealth disk;
  private final BooleanSupplier isDeciding;
  private int failedWrites;
  private int blockedChecks;
  private volatile HealthReading diskHealth;
  private volatile Optional<String> failure = Optional.empty();

  Watchdog(RetryingSigner key, DiskHealth disk, BooleanSupplier isDeciding) {
    this.key = key;
    this.disk = disk;
    this.isDeciding = isDeciding;
    this.diskHealth = disk.get();
  }

  @Scheduled(fixedDelay = INTERVAL_MS)
  void check() {
    diskHealth = disk.get();
    failedWrites = diskHealth.isUp() || disk.canWrite() ? 0 : failedWrites + 1;
    if (failedWrites >= FAILED_WRITES_MAX) {
      failure = Optional.of(diskHealth.reason());
    }
    blockedChecks = isDeciding.getAsBoolean() ? 0 : blockedChecks + 1;
    if (blockedChecks >= BLOCKED_CHECKS_MAX) {
      failure = Optional.of("The event loop has not run for five minutes.");
    }
    try {
      var _ = key.sign(TEST_DIGEST);
    } catch (RuntimeException _) {
      // The signer has logged and recorded it.
    }
  }

  Optional<String> failure() {
    return key.failure().or(() -> failure);
  }

  /** From the last check, because anyone can request the node's health. */
  HealthReading diskHealth() {
    return diskHealth;
  }
}
