package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.service.KeyFiles;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Besu suggests the tip of recent transactions, and Anvil a fixed one. */
@Tag("integration")
class ChainTipTest {
  @Test
  void aRolePaysTheTipThatTheChainSuggests(@TempDir Path folder) {
    KeySigner key = KeySigner.of(KeyFiles.random());
    SenderConfig standard = SenderConfig.standard();
    var fixed =
        new SenderConfig(
            BigInteger.valueOf(1_234),
            standard.maxFeePerGasCap(),
            standard.gasMarginPercent(),
            1,
            standard.finalityBlocks(),
            standard.bumpAfter(),
            standard.pollInterval(),
            1);
    try (TestChain chain =
            TestChain.start(StoryChain.kind(), folder.resolve("chain"), key.address());
        var rpc = RpcEndpoints.open(RpcConfig.of(List.of(chain.rpc()), TestChain.CHAIN_ID));
        var store = SqliteStore.open(folder.resolve("tx.db"))) {
      assertThat(paidTip(rpc, new TransactionSender(rpc, key, store, fixed, AssayErrors.reasons())))
          .isEqualTo(1_234);
      long suggested =
          rpc.read(
              "the tip",
              node ->
                  node.call(
                      "eth_maxPriorityFeePerGas", List.of(), json -> Long.decode(json.asString())));
      assertThat(
              paidTip(rpc, new TransactionSender(rpc, key, store, standard, AssayErrors.reasons())))
          .isEqualTo(suggested)
          .matches(tip -> chain.kind() != TestChain.Kind.BESU || tip == 1_234);
    }
  }

  private static long paidTip(RpcEndpoints rpc, TransactionSender sender) {
    try (sender) {
      sender.start();
      String hash =
          sender
              .submit(TxIntent.pay("pay " + UUID.randomUUID(), sender.address(), BigInteger.ONE))
              .join()
              .requireIncluded()
              .transactionHash();
      return rpc.read(
          "a transaction",
          node ->
              node.call(
                  "eth_getTransactionByHash",
                  List.of(hash),
                  json -> Long.decode(json.path("maxPriorityFeePerGas").asString())));
    }
  }
}
