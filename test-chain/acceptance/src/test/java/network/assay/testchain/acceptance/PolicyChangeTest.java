package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import network.assay.agent.app.AgentNode;
import network.assay.agent.app.AgentSettings;
import network.assay.agent.app.link.ApprovedTee;
import network.assay.agent.evidence.tee.simulator.TdxSimulator;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.Completion;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetSealed;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Operators follow "Changing a policy" one after the other, while f oracles are down. */
@Tag("integration")
@Tag("deep")
@Timeout(1_200)
class PolicyChangeTest {
  private static final String PROVIDER = "enclave";
  private static final String OWN = "{'mrtd':'" + TdxSimulator.MRTD + "'}";
  private static final String OTHER = "{'mrtd':'" + "77".repeat(48) + "'}";
  private static final Progress PROGRESS = new Progress(new PrintWriter(System.out, true, UTF_8));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @ParameterizedTest
  @ValueSource(ints = {4, 7})
  void aMachineSellsWhileAnotherIsAddedAndRemoved(int oracles) throws Exception {
    int running = oracles - (oracles - 1) / 3;
    Manifest model = HubModels.prepare(HubModels.CHAT, PROGRESS).manifest();
    ProviderSetup provider =
        ProviderSetup.honest(PROVIDER, "cpu/x86-64", BigInteger.ONE, 1)
            .withSimulatedTee()
            .selling(TokenSales.honest());
    try (Devnet devnet =
        Devnet.prepare(StoryChain.kind(), folder, List.of(provider), PROGRESS, oracles)) {
      devnet.startServices(false);
      devnet.list(model);
      for (int index = 0; index < running; index++) {
        startOracle(devnet, index);
      }
      try (AgentNode agent =
              AgentNode.start(AgentSettings.load(devnet.layout().agentConfig(PROVIDER), Map.of()));
          InferenceClient buyer = DevnetSealed.client(devnet, "buyer").open()) {
        Steps.polling("the offer")
            .atMost(Duration.ofMinutes(5))
            .until(() -> !buyer.offers().isEmpty());
        for (String entries : List.of(OWN + "," + OTHER, OWN)) {
          for (int index = 0; index < running; index++) {
            install(index, entries);
            buyAndSeeItCertified(devnet, agent, buyer);
          }
        }
        Files.writeString(policyOf(0), "{");
        buyAndSeeItCertified(devnet, agent, buyer);

        // The files were read: without its own entry, the machine stops selling.
        install(0, OTHER);
        probe(agent);
        Steps.until("the end of the offer", () -> buyer.offers().isEmpty());
        assertThat(agent.status().tee()).contains("mrtd");
      }
    }
  }

  private void startOracle(Devnet devnet, int index) throws IOException {
    install(index, OWN);
    Path file = devnet.layout().oracleConfig(index);
    ObjectNode config = (ObjectNode) JsonMapper.shared().readTree(file);
    config.withObjectProperty("attestation").put("policyFile", policyOf(index).toString());
    JsonMapper.shared().writeValue(file, config);
    devnet.startOracle(index);
  }

  private Path policyOf(int oracle) {
    return folder.resolve("policy-" + oracle + ".json");
  }

  private void install(int oracle, String entries) throws IOException {
    String policy = "{'version':1,'name':'t','families':{'tdx':{'accept':[" + entries + "]}}}";
    Files.writeString(policyOf(oracle), policy.replace('\'', '"'));
  }

  /** The agent would otherwise ask the oracles only after a minute. */
  private static void probe(AgentNode agent) {
    ((ApprovedTee) agent.tee()).refresh();
  }

  private static void buyAndSeeItCertified(Devnet devnet, AgentNode agent, InferenceClient buyer)
      throws Exception {
    probe(agent);
    assertThat(agent.tee().obstacle()).isEmpty();
    String body =
        "{'model':'%s','max_tokens':4,'messages':[{'role':'user','content':'Hello'}]}"
            .formatted(HubModels.CHAT);
    Completion answer =
        buyer.complete(ApiRequest.of("/v1/chat/completions", body.replace('\'', '"')));
    Bytes32 session = answer.receipt().request().message().session();
    Steps.until(
        "its window",
        () -> devnet.contracts().inference().session(session).charged().equals(buyer.spent()));
  }
}
