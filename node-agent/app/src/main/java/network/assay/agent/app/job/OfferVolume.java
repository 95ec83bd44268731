package network.assay.agent.app.job;

import java.math.BigInteger;
import java.time.Duration;
import network.assay.agent.execute.Chain;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;
import org.jspecify.annotations.Nullable;

/**
 * The device's volume, from which a new offer's ceiling starts. Retries of an offer share a reading
 * for a minute, so that a coordinator that is down or refuses cannot use up the RPC quota. An old
 * reading only lowers the ceiling. Not thread-safe.
 */
public final class OfferVolume {
  private static final Duration REUSE = Duration.ofMinutes(1);

  private final Chain chain;
  private final Clock clock;
  private @Nullable BigInteger known;
  private long readNs;

  public OfferVolume(Chain chain, Clock clock) {
    this.chain = chain;
    this.clock = clock;
  }

  /** Every call must name the same device and unit. */
  public BigInteger of(Address device, int unit) throws PortException {
    BigInteger volume = known;
    if (volume == null || clock.monotonicNs() - readNs >= REUSE.toNanos()) {
      volume = chain.volumeOf(device, unit);
      known = volume;
      readNs = clock.monotonicNs();
    }
    return volume;
  }

  /** The coordinator took the offer, so the next one needs a new reading. */
  public void published() {
    known = null;
  }
}
