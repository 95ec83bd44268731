package network.assay.coordinator.client.cli.job;

import java.net.URI;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CallbackCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.JobCardFold;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OwnTransaction;

/**
 * Delivers a FINAL job's result to the contract that ordered it. This needs only the receipt and
 * the chain, so any account that pays the gas can do it.
 */
final class ChainDelivery {
  static final String REFUSAL = "NOT_DELIVERED";

  private final Receipt.Authenticated receipt;
  private final EvidenceLeaf leaf;
  private final Order order;

  ChainDelivery(Receipt receipt) {
    this.receipt = receipt.authenticated();
    this.leaf = EvidenceLeaf.parse(Hex.decode(this.receipt.leaf().data(), EvidenceLeaf.SIZE));
    this.order = Order.fromWords(Order.TYPE.wordsFromText(this.receipt.order()));
    if (order.callback().isZero()) {
      throw new ConsumerException("NO_CALLBACK", "The order has no callback contract.");
    }
  }

  long jobId() {
    return leaf.jobId();
  }

  boolean isDone(List<URI> rpcUrls, Deployment deployment) {
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(rpcUrls, deployment.chainId()))) {
      return new AssayContracts(rpc, deployment).callbacks().isDelivered(leaf.jobId());
    }
  }

  /**
   * Sends the delivery transaction. The wallet pays at most the order's callback gas plus about
   * 250,000.
   *
   * @return the transaction's hash
   * @throws ConsumerException NOT_DELIVERED if the job is not FINAL, or the callback would fail
   */
  String send(OwnTransaction wallet) {
    return wallet.send(contracts -> {
      JobState state = contracts.market().job(leaf.jobId()).state();
      if (state != JobState.FINAL) {
        throw new ConsumerException(
            REFUSAL, "The job is " + state + ". Its result can be delivered once it is FINAL.");
      }
      CallbackCalls.Shown shown = shown(contracts);
      if (!contracts.callbacks().wouldDeliver(shown)) {
        throw new ConsumerException(
            REFUSAL,
            "The callback to %s would fail with %d gas. Nothing was sent, and you can retry."
                .formatted(order.callback(), order.callbackGas()));
      }
      // The id is unique, so that an earlier failure in the journal does not block a retry.
      String id = "deliver/" + JobIds.text(leaf.jobId()) + "/" + System.currentTimeMillis();
      return contracts.callbacks().deliver(id, shown);
    });
  }

  private CallbackCalls.Shown shown(AssayContracts contracts) {
    JobCardFold fold = contracts.market().shown(leaf.jobId());
    Map<String, String> message = receipt.workCommit().message();
    WorkCommit commit = WorkCommit.fromWords(WorkCommit.TYPE.wordsFromText(message));
    boolean hasResult = !leaf.resultHash().isZero();
    return new CallbackCalls.Shown(
        order,
        receipt.attempt(),
        leaf.offerHash(),
        fold.card().orElseThrow(),
        fold.outcome().orElseThrow(),
        hasResult ? commit.ciphertextRoot() : Bytes32.ZERO,
        hasResult ? commit.plaintextRoot() : Bytes32.ZERO);
  }
}
