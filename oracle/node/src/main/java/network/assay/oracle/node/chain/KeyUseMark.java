package network.assay.oracle.node.chain;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;

/**
 * A mark on chain that a key has run a node, although no quorum may ever include its signature. It
 * is an allowance of one base unit for the committee's contract, which never spends any. A nonce
 * would not do, because a key that is its own operator also sends transactions to stake.
 */
public record KeyUseMark(AssayContracts contracts, Address key) {
  public boolean exists() {
    return contracts.money().allowance(key, contracts.deployment().committee()).signum() > 0;
  }

  /** The transaction that makes it. A node that serves only on the panel needs none. */
  public Optional<TxIntent> missing() {
    if (exists() || !(hasStake() || hasSeat())) {
      return Optional.empty();
    }
    return Optional.of(
        contracts.money().approve("key-used", contracts.deployment().committee(), BigInteger.ONE));
  }

  private boolean hasStake() {
    return contracts.oracleStake().bond(key).active().signum() > 0;
  }

  private boolean hasSeat() {
    CommitteeCalls calls = contracts.committee();
    return calls.committee(calls.currentEpoch()).keys().contains(key);
  }
}
