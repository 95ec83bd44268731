package network.assay.coordinator.client.hosting.internal;

import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.keys.internal.SpendingLedger;

/** The spending of one hosted key. All replicas of a coordinator share it. */
public interface HostedLedger extends SpendingLedger {
  /** Counts a request's maximum against the key's limit, or refuses like {@link #requireRoom}. */
  void hold(Bytes32 request, String model, BigInteger amountMax);

  /** Replaces a hold by the cost of its stored receipt. */
  void settle(Bytes32 request);

  /** Frees the hold of a request that was not served. A later receipt is still counted. */
  void release(Bytes32 request);
}
