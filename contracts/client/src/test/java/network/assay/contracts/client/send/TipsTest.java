package network.assay.contracts.client.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.FaultProxy.Fate;
import network.assay.contracts.protocol.Bytes32;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The tips in mined transactions, when the endpoint's fee methods answer in different ways. */
@Tag("integration")
class TipsTest {
  private static final String SUGGESTION = "eth_maxPriorityFeePerGas";
  private static final long CAP = 1_000_000_000;

  @AutoClose private final AnvilProcess anvil = AnvilProcess.start("--base-fee", "0");
  @AutoClose private final FaultProxy proxy = new FaultProxy(anvil.url());

  @AutoClose
  private final RpcEndpoints rpc =
      RpcEndpoints.open(RpcConfig.of(List.of(proxy.url()), AnvilProcess.CHAIN_ID));

  @TempDir Path folder;

  /** The fee methods that have no result here are refused. */
  private void answer(Map<String, String> results) {
    proxy.rule(request -> {
      String method = JsonMapper.shared().readTree(request).path("method").asString("");
      if (results.containsKey(method)) {
        return Fate.result(request, results.get(method));
      }
      return method.matches(".*([fF]ee|gasPrice).*") ? new Fate.Answer(403, "") : new Fate.Pass();
    });
  }

  private long paidTip(SenderConfig config) throws Exception {
    KeySigner key = KeySigner.of(AnvilProcess.FUNDED_KEY);
    try (SqliteStore store = SqliteStore.open(folder.resolve("tx.db"));
        var sender = new TransactionSender(rpc, key, store, config, new RevertReasons())) {
      sender.start();
      var sent =
          sender.submit(TxIntent.pay("pay " + UUID.randomUUID(), key.address(), BigInteger.ONE));
      String hash = sent.get(2, TimeUnit.MINUTES).requireIncluded().transactionHash();
      return Long.decode(
          anvil.ask("eth_getTransactionByHash", hash).path("maxPriorityFeePerGas").asString());
    }
  }

  @Test
  void theTipIsTheEndpointsSuggestionUpToTheCap() throws Exception {
    answer(Map.of(SUGGESTION, "\"0xf4240\""));
    assertThat(paidTip(SenderConfig.standard())).isEqualTo(1_000_000);
    answer(Map.of(SUGGESTION, "\"0xffffffffffffffff\""));
    assertThat(paidTip(SenderConfig.standard())).isEqualTo(CAP);
  }

  @Test
  void withoutASuggestionTheHistoryDecidesAndThenTheCap() throws Exception {
    answer(Map.of("eth_feeHistory", "{\"reward\":[[\"0x9\"],[\"0xffff\"],[\"0x1\"]]}"));
    assertThat(paidTip(SenderConfig.standard())).isEqualTo(9);
    answer(Map.of(SUGGESTION, "\"cheap\"", "eth_feeHistory", "{\"reward\":[[{}]]}"));
    assertThat(paidTip(SenderConfig.standard())).isEqualTo(CAP);
  }

  @Test
  void aNodesMinimumPriceIsPaidWhenItSuggestsNoTip() throws Exception {
    answer(Map.of(SUGGESTION, "\"0x0\"", "eth_gasPrice", "\"0x3e8\""));
    assertThat(paidTip(SenderConfig.standard())).isEqualTo(1_000);
  }

  @Test
  void aSuggestionThatIsTooLowDelaysByFourReplacementsAtMost() throws Exception {
    Set<String> attempts = ConcurrentHashMap.newKeySet();
    proxy.rule(request -> {
      if (request.contains("eth_sendRawTransaction")) {
        attempts.add(JsonMapper.shared().readTree(request).at("/params/0").asString());
        return attempts.size() == 5
            ? new Fate.Pass()
            : Fate.result(request, '"' + Bytes32.ZERO.hex() + '"');
      }
      return request.contains(SUGGESTION) ? Fate.result(request, "\"0x1\"") : new Fate.Pass();
    });
    BigInteger cap = BigInteger.valueOf(CAP);
    Duration soon = Duration.ofMillis(50);

    assertThat(paidTip(new SenderConfig(cap, cap.shiftLeft(8), 20, 1, 5, soon, soon, 1, true)))
        .isEqualTo(CAP);
  }

  @Test
  void theReleasedConstructorKeepsItsFixedTip() throws Exception {
    answer(Map.of(SUGGESTION, "\"0x1\""));
    var fixed =
        new SenderConfig(
            BigInteger.TEN,
            BigInteger.valueOf(CAP),
            20,
            1,
            5,
            Duration.ofMinutes(5),
            Duration.ofMillis(50),
            1);
    assertThat(paidTip(fixed)).isEqualTo(10);
  }

  @Test
  void theCapIsReadInGwei() {
    assertThat(SenderConfig.tipCap(" 0.05 ")).isEqualTo(50_000_000);
    assertThat(SenderConfig.tipCap("")).isEqualTo(CAP);
    for (String wrong : List.of("-1", "0,5", "1e9", "501", "0.0000000001")) {
      assertThatThrownBy(() -> SenderConfig.tipCap(wrong))
          .hasMessageContaining("ASSAY_TIP_MAX_GWEI");
    }
  }
}
