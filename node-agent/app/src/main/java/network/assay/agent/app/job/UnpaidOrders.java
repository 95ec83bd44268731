package network.assay.agent.app.job;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import network.assay.agent.execute.Chain;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;

/**
 * Limits the chain reads for orders that the agent has accepted, but that nobody has paid yet.
 *
 * <p>Within a budget, each order is read in every round. Beyond it, only the device's volume is
 * read, which grows with every opened job. A flood of orders therefore cannot hide one that is
 * paid. One thread calls {@link #areDue}.
 */
final class UnpaidOrders {
  private static final int READS_MAX = 600;
  private static final long PERIOD_MS = 3_600_000;
  private static final long VOLUME_EVERY_MS = 5_000;

  /** A load balancer may answer the first reading from a node that lacks the job. */
  private static final int ROUNDS_AFTER_CHANGE = 3;

  private final Chain chain;
  private final Address device;
  private volatile boolean wasPaid;
  private long renewsAtMs = Long.MIN_VALUE;
  private int readsLeft;
  private long volumeDueMs = Long.MIN_VALUE;
  private final Map<Integer, BigInteger> volumes = new HashMap<>();
  private int roundsOwed;

  UnpaidOrders(Chain chain, Address device) {
    this.chain = chain;
    this.device = device;
  }

  /** An order was paid, which renews the budget. */
  void paid() {
    wasPaid = true;
  }

  /**
   * Whether to read all unpaid orders in this round.
   *
   * @param units those of their offers
   */
  boolean areDue(int count, Set<Integer> units, long nowMs) throws PortException {
    if (wasPaid || nowMs >= renewsAtMs) {
      wasPaid = false;
      renewsAtMs = nowMs + PERIOD_MS;
      readsLeft = READS_MAX;
    }
    if (count <= readsLeft) {
      readsLeft -= count;
      return true;
    }
    if (nowMs < volumeDueMs) {
      return false;
    }
    volumeDueMs = nowMs + VOLUME_EVERY_MS;
    readVolumes(units);
    if (roundsOwed == 0) {
      return false;
    }
    roundsOwed--;
    return true;
  }

  /** An order could not be read, so its round does not count. */
  void failed() {
    roundsOwed = Math.max(1, roundsOwed);
  }

  private void readVolumes(Set<Integer> units) throws PortException {
    for (int unit : units) {
      BigInteger volume = chain.volumeOf(device, unit);
      if (!volume.equals(volumes.put(unit, volume))) {
        roundsOwed = ROUNDS_AFTER_CHANGE;
      }
    }
  }
}
