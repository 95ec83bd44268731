package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import network.assay.agent.app.AgentNode;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The public x402 client, the real market and two real engines, of which the cheaper one breaks.
 */
@Tag("integration")
@Tag("deep")
@Timeout(600)
class PaidFailoverTest {
  @Test
  void onePaymentBuysTheAnswerOfASecondDevice(@TempDir Path folder) throws Exception {
    Progress progress = new Progress(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
    LocalModel model = HubModels.prepare(HubModels.CHAT, progress);
    TokenSales usual = TokenSales.honest();
    var breaking =
        new TokenSales(
            usual.model(),
            usual.prices(),
            usual.engine(),
            usual.windowS(),
            0,
            PaidFailoverTest::breaking);
    try (Devnet devnet =
            Devnet.prepare(
                StoryChain.kind(),
                folder,
                List.of(
                    provider("cheap", breaking),
                    provider("dear", TokenSales.dearer(AgentNode::openEngine))),
                progress);
        InferenceClient client = devnet.inferenceClient("readiness").open()) {
      devnet.startRoles(true);
      devnet.list(model.manifest());
      devnet
          .providers()
          .forEach(each -> devnet.awaitTokenOffer(client, each.name(), HubModels.CHAT));
      Supplier<BigInteger> wallet =
          () -> devnet.contracts().money().tokenBalance(devnet.consumer().address());
      BigInteger funds = wallet.get();

      JsonNode answer = ConsumerStories.buyWithX402(devnet, folder);

      assertThat(answer.at("/choices/0/message/content").asString()).contains("Paris");
      try (var in = URI.create(answer.at("/assay/receipt").asString()).toURL().openStream()) {
        InferenceReceipt receipt = InferenceReceipt.parse(in.readAllBytes());
        assertThat(receipt.session().device()).isEqualTo(devnet.deviceAddress("dear"));
        assertThat(
                devnet
                    .rpc()
                    .logs()
                    .all(
                        LogFilter.of(
                                List.of(
                                    devnet.contracts().inference().domain().verifyingContract()))
                            .events(InferenceMarketAbi.SpareMoved.TYPE),
                        0))
            .hasSize(1);
        Steps.until(
            "the charge",
            () ->
                devnet
                    .contracts()
                    .inference()
                    .session(receipt.request().message().session())
                    .charged()
                    .equals(receipt.cost()));
        Steps.until("both refunds", () -> funds.subtract(wallet.get()).equals(receipt.cost()));
      }
    }
  }

  private static ProviderSetup provider(String name, TokenSales sales) {
    return ProviderSetup.honest(name, "cpu", BigInteger.valueOf(800_000), 1).selling(sales);
  }

  private static Engine breaking(LocalModel model, EngineOptions options) {
    Engine real = AgentNode.openEngine(model, options);
    return (Engine)
        Proxy.newProxyInstance(
            Engine.class.getClassLoader(),
            new Class<?>[] {Engine.class},
            (_, method, arguments) -> {
              if (method.getName().equals("answer")
                  && arguments[0] instanceof Call call
                  && new String(call.body(), StandardCharsets.UTF_8).contains("France")) {
                throw new IllegalStateException("The GPU is out of memory.");
              }
              return method.invoke(real, arguments);
            });
  }
}
