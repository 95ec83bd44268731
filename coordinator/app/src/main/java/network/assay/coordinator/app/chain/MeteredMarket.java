package network.assay.coordinator.app.chain;

import java.math.BigInteger;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.TopUp;
import network.assay.coordinator.app.store.Call;

/**
 * What the market of metered jobs knows beyond {@link Chain}, whose calls go to the market that
 * their offer or job is of.
 */
public interface MeteredMarket extends DeviceUse {

  /** State NONE for an unknown one. */
  RateFacts job(long jobId);

  /**
   * Adds to a running job.
   *
   * @param payment the consumer's EIP-3009 signature, with the TopUp's digest as nonce
   */
  Call topUp(TopUp topUp, JobCard card, Payment payment);

  /** Ends a running job or session after a short notice. Its consumer must send it. */
  Call stop(long jobId);

  /** The escrow that the provider's free stake can still secure. */
  BigInteger escrowCovered(Address provider);
}
