package network.assay.coordinator.app.follower;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.follow.ChainFollower;
import network.assay.coordinator.app.store.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Follows the chain while this coordinator holds the lease. Each term has a follower of its own,
 * for a follower remembers which blocks it delivered; its transactions are fenced by the lease.
 */
public final class LeasedFollower implements AutoCloseable {
  private static final Duration LAG_MAX = Duration.ofMinutes(1);

  private final Lease lease;
  private final Supplier<ChainFollower> begin;
  private @Nullable ChainFollower running;
  private long fence;
  private long upAtNs = System.nanoTime();

  public LeasedFollower(Lease lease, Supplier<ChainFollower> begin) {
    this.lease = lease;
    this.begin = begin;
  }

  /** Begins or ends with the lease; called now and then. */
  public synchronized void tend() {
    if (running != null && (!lease.held() || fence != lease.fence())) {
      close();
    }
    if (running == null && lease.held()) {
      fence = lease.fence();
      ChainFollower follower = begin.get();
      follower.start();
      running = follower;
    }
    if (health().isUp()) {
      upAtNs = System.nanoTime();
    }
  }

  /** The last block that was applied; empty unless this coordinator follows the chain. */
  public synchronized Optional<Long> height() {
    return Optional.ofNullable(running).map(ChainFollower::deliveredHeight);
  }

  public synchronized HealthReading health() {
    return running == null
        ? HealthReading.up("another coordinator follows the chain")
        : running.health();
  }

  /** For a follower that sales do not wait for: it is DEGRADED after a minute of any trouble. */
  public synchronized HealthReading indexHealth() {
    String reason = health().reason();
    return System.nanoTime() - upAtNs > LAG_MAX.toNanos()
        ? HealthReading.degraded(reason)
        : HealthReading.up(reason);
  }

  @Override
  public synchronized void close() {
    if (running != null) {
      running.close();
      running = null;
    }
  }
}
