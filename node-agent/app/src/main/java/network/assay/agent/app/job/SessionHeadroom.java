package network.assay.agent.app.job;

import java.util.function.LongSupplier;
import network.assay.agent.execute.Chain;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;

/**
 * The RateMarket counts open sessions and ended jobs against the {@code concurrentMax} of a
 * per-second offer, although they use no capacity. This class says how far to raise that limit, so
 * that the device still takes as many jobs as its operator allowed.
 */
public final class SessionHeadroom implements OfferPublisher.Headroom {
  private final Chain chain;
  private final Address device;
  private final LongSupplier runningJobs;
  private long previous;

  /** {@code runningJobs} counts the jobs of both markets that use capacity. */
  public SessionHeadroom(Chain chain, Address device, LongSupplier runningJobs) {
    this.chain = chain;
    this.device = device;
    this.runningJobs = runningJobs;
  }

  /** A job that the agent has not heard of yet looks like a session, so two readings must agree. */
  @Override
  public int get() throws PortException {
    long current = Math.max(0, chain.meteredJobs(device) - runningJobs.getAsLong());
    long confirmed = Math.min(previous, current);
    previous = current;
    return Math.toIntExact(confirmed);
  }
}
