package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import network.assay.contracts.client.chains.internal.DrawDelay;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.LaggingEndpoint;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.coordinator.app.inference.AnswerBuyer;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.FastBlocks;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.InferenceCheats;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.TokenSales;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * A network on a chain with five blocks a second. Every role also has a second endpoint that is
 * four seconds behind, and the cheapest provider of tokens serves 4-bit weights.
 */
@Tag("deep")
@NeedsAnvil("it mines five blocks a second")
class FastChainTest {
  private static final String HONEST = "honest";
  private static final String CHEAT = "four-bit";
  private static final BigInteger PRICE = BigInteger.valueOf(300_000);

  @Test
  @Timeout(1_200)
  void chatsAndQuestionsAreServedAuditedAndPaid(@TempDir Path folder) throws IOException {
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    LocalModel model = HubModels.prepare(HubModels.CHAT, progress);
    try (Devnet devnet = Devnet.prepare(TestChain.Kind.ANVIL, folder, providers(), progress);
        FaultProxy late = new FaultProxy(devnet.chain().rpc());
        InferenceClient client = devnet.inferenceClient("chatting").open()) {
      var wallet = new WalletQuestions(devnet, "asker");
      devnet.list(model.manifest());
      try (FastBlocks _ = new FastBlocks(devnet.rpc())) {
        int lag = 4 * FastBlocks.PER_SECOND;
        late.rule(new LaggingEndpoint(devnet.rpc(), lag));
        // The late endpoint must have the deployment's blocks too.
        long deployed = head(devnet);
        Awaitility.await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> head(devnet) > deployed + 2L * lag);
        RoleSettings.useUnreliable(devnet, List.of(devnet.chain().rpc(), late.url()));
        devnet.startRoles(true);
        devnet
            .providers()
            .forEach(each -> devnet.awaitTokenOffer(client, each.name(), HubModels.CHAT));

        InferenceReceipt chat = auditedChat(devnet, client);
        String text = theCheatsAnswerIsReplaced(devnet, wallet);
        Awaitility.await("the chat's audit")
            .atMost(Duration.ofMinutes(3))
            .pollInterval(Duration.ofSeconds(1))
            .until(() ->
                client.receipt(chat.id()).audit().state() == InferenceReceipt.AuditState.PASSED);
        theOraclesAnswerWithoutACoordinator(devnet, wallet, text);
        Awaitility.await("the provider's pay")
            .atMost(Duration.ofMinutes(3))
            .pollInterval(Duration.ofSeconds(1))
            .until(() ->
                devnet.contracts().money().credit(devnet.providerAddress(HONEST)).signum() > 0);
        assertThat(DrawDelay.measureBlockTime(devnet.rpc()).orElseThrow())
            .isLessThan(Duration.ofSeconds(1));
        devnet.startCoordinator();
      }
    }
  }

  private static long head(Devnet devnet) {
    return devnet.rpc().read("the head", RpcNode::headNumber);
  }

  private static List<ProviderSetup> providers() {
    TokenSales usual = TokenSales.honest();
    TokenSales cheap =
        new TokenSales(
            HubModels.CHAT,
            new TokenPrices(10_000, 40_000),
            usual.engine(),
            usual.windowS(),
            0,
            InferenceCheats::fourBitWeights);
    return List.of(
        ProviderSetup.honest(HONEST, "cpu", PRICE, 1).selling(usual),
        ProviderSetup.honest(CHEAT, "cpu/cheat", PRICE, 1).selling(cheap));
  }

  private static InferenceReceipt auditedChat(Devnet devnet, InferenceClient client) {
    String body =
        "{\"model\":\"%s\",\"max_tokens\":16,\"messages\":[{\"role\":\"user\",\"content\":\"Name a river.\"}]}"
            .formatted(HubModels.CHAT);
    return client
        .complete(
            ApiRequest.of("/v1/chat/completions", body)
                .pinnedTo(devnet.deviceAddress(HONEST))
                .audited())
        .receipt();
  }

  /**
   * The coordinator tries the cheapest provider first, and pauses it after the oracles' refusal.
   */
  private static String theCheatsAnswerIsReplaced(Devnet devnet, WalletQuestions wallet) {
    var log = new ListAppender<ILoggingEvent>();
    var buyer = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(AnswerBuyer.class);
    buyer.setLevel(Level.INFO);
    log.start();
    buyer.addAppender(log);
    String text = wallet.ask("--text=90", "Describe the sea.").path("answer").asString();
    buyer.detachAppender(log);
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .anyMatch(line ->
            line.startsWith(
                "The oracles refused the answer of device " + devnet.deviceAddress(CHEAT)));
    return text;
  }

  private static void theOraclesAnswerWithoutACoordinator(
      Devnet devnet, WalletQuestions wallet, String providersText) {
    devnet.stopCoordinator();
    JsonNode answer = wallet.ask("--text=90", "Describe the sea.");
    assertThat(answer.path("answeredBy").asString()).isEqualTo("oracles");
    assertThat(answer.path("answer").asString()).startsWith(providersText.substring(0, 3));
  }
}
