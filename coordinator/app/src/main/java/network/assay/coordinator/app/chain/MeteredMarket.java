package network.assay.coordinator.app.chain;

import java.math.BigInteger;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.TopUp;
import network.assay.coordinator.app.store.Call;

/**
 * The operations that only the market for metered jobs has. Operations shared with the fixed-price
 * market are in {@link Chain}, which selects the market by the offer or the job id.
 */
public interface MeteredMarket extends DeviceUse {

  /** Returns the job's on-chain record, with state NONE if the job is unknown. */
  RateFacts job(long jobId);

  /**
   * Builds the call that adds funds to a running job.
   *
   * @param payment the consumer's EIP-3009 signature, with the TopUp's digest as nonce
   */
  Call topUp(TopUp topUp, JobCard card, Payment payment);

  /** Builds the call by which a consumer ends a running job or session after a notice period. */
  Call stop(long jobId);

  /** Returns how much more job escrow the provider's unlocked stake is sufficient for. */
  BigInteger escrowCovered(Address provider);
}
