package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import network.assay.contracts.bindings.ScoreFeed;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.bindings.abi.ScoreFeedAbi;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Wallets and contracts ask a real model through the AnswerRouter. */
@Tag("integration")
@ExtendWith(InferenceNetwork.Shared.class)
class QuestionsTest {
  private final Devnet devnet;
  private final AnswerCalls router;

  QuestionsTest(InferenceNetwork network) {
    devnet = network.devnet();
    router = AnswerCalls.of(devnet.contracts()).orElseThrow();
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(3))
        .until(condition);
  }

  @Test
  void aWalletGetsAChoiceAndATextAndPaysOnlyForValidQuestions() {
    var wallet = new WalletQuestions(devnet, "asker");
    BigInteger before = wallet.balance();
    String model = "--model=" + HubModels.CHAT;
    assertThat(wallet.run(model, "--choices=yes", "?").err()).contains("2 to 16 choices");
    assertThat(wallet.run(model, "--text=9", "x".repeat(4_097)).err()).contains("1 to 4096 bytes");
    assertThat(wallet.run("--model=" + InferenceNetwork.EMBEDDINGS, "--text=9", "?").err())
        .contains("UNKNOWN_MODEL");
    assertThat(wallet.run(model, "--range=0..9", "--max-price=0.01", "?").err())
        .contains("PRICE_TOO_HIGH");

    JsonNode choice = wallet.ask("--choices=Rome,Paris,Berlin", "What is the capital of France?");
    JsonNode text = wallet.ask("--text=40", "What is the capital of France?");

    assertThat(choice.path("status").asString()).isEqualTo("decided");
    assertThat(choice.path("answer").asString()).isEqualTo("Paris");
    assertThat(text.path("status").asString()).isEqualTo("steerable");
    assertThat(text.path("answer").asString()).contains("Paris");
    assertThat(before.subtract(wallet.balance()))
        .isEqualTo(choice.path("cost").asLong() + text.path("cost").asLong());
    // The oracles answer in a provider's place after 30 s, which a busy machine can exceed once.
    assertThat(List.of(choice, text))
        .extracting(each -> each.path("answeredBy").asString())
        .contains("provider");
    LogFilter paid =
        LogFilter.of(List.of(router.address())).events(AnswerRouterAbi.OracleFeesPaid.TYPE);
    await(
        "the oracles' fees", () -> devnet.rpc().logs().all(paid, 0).size() >= devnet.oracleCount());
  }

  @Test
  void aFeedPaysFromItsOwnBalanceAndGetsItsCallback(@TempDir Path folder) {
    Secp256k1.PrivateKey key = devnet.layout().key("feed-steward");
    devnet.sendGasMoney(key.address());
    var steward =
        new OwnTransaction(
            List.of(devnet.chain().rpc()),
            devnet.contracts().deployment(),
            KeySigner.of(key),
            folder.resolve("steward.db"),
            "REFUSED");
    Bytes32 model = new ModelCatalog(devnet.contracts()).find(HubModels.CHAT).orElseThrow().id();
    String code =
        "0x"
            + ScoreFeed.BINARY.replaceFirst("^0x", "")
            + ScoreFeedAbi.constructor(router.address(), model, "What is the number?");
    String creation = steward.send(_ -> TxIntent.create("feed", code));
    Address feed =
        Address.fromHex(
            devnet
                .rpc()
                .read("the feed", node -> node.receipt(creation))
                .orElseThrow()
                .contractAddress());
    BigInteger funds = BigInteger.valueOf(1_000_000);
    var _ = steward.send(at -> at.money().faucet("funds", feed, funds));

    var _ =
        steward.send(
            _ -> TxIntent.call("score", feed, ScoreFeedAbi.score("The number is 7.").data()));

    var reader = new ContractReader(devnet.rpc());
    await(
        "the feed's score",
        () -> reader.readIfPresent(feed, ScoreFeedAbi.latestRoundData()).isPresent());
    assertThat(reader.read(feed, ScoreFeedAbi.latestAnswer())).isEqualTo(7);
    assertThat(devnet.contracts().money().tokenBalance(feed)).isLessThan(funds);
  }
}
