package network.assay.oracle.node.chain;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.TestDollarAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.CallRequest;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;

/**
 * A mark on chain that a key has run a node, although no quorum may ever include its signature. It
 * is an allowance of one base unit for the committee's contract, which never spends any. A nonce
 * would not do, because a key that is its own operator also sends transactions to stake.
 */
public record KeyUseMark(AssayContracts contracts, Address key) {
  /** One endpoint answers, so that a node can start while another is down. */
  public boolean exists() {
    Deployment at = contracts.deployment();
    Call<BigInteger> view = TestDollarAbi.allowance(key, at.committee());
    CallRequest request = CallRequest.view(at.token().hex(), view.data());
    return view.decode(contracts.rpc().read("the key's mark", node -> node.call(request))).signum()
        > 0;
  }

  /** The transaction that makes it. A node that serves only on the panel needs none. */
  public Optional<TxIntent> missing() {
    try {
      if (exists() || !(hasStake() || hasSeat())) {
        return Optional.empty();
      }
    } catch (RpcException unknown) {
      return Optional.empty(); // The next start tries again.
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
