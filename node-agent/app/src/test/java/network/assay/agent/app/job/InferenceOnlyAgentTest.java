package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.agent.app.AgentCommand;
import network.assay.agent.app.AgentNode;
import network.assay.agent.app.AgentSettings;
import network.assay.agent.app.LoadedAgent;
import network.assay.agent.app.MonitoringFilesTest;
import network.assay.agent.app.chain.Onboarding;
import network.assay.agent.app.inference.ContractMarket;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent without built-in models, against the real contracts. */
@Tag("integration")
class InferenceOnlyAgentTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long RESERVE = 500;

  @TempDir Path folder;

  private static String assay(AgentNode node, String words) {
    StringWriter out = new StringWriter();
    PrintWriter writer = new PrintWriter(out, true);
    assertThat(
            AgentCommand.execute(
                writer, writer, ("agent " + words + " --port " + node.healthPort()).split(" ")))
        .as("%s", out)
        .isZero();
    return out.toString();
  }

  private static void awaitStatus(AgentNode node, String... lines) {
    await("the status")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(assay(node, "status")).contains(lines));
  }

  private LoadedAgent config(
      AnvilMarket market, NetServers servers, Bytes32 coordinatorPin, BigInteger stake)
      throws IOException {
    AgentCommand.execute(
        new PrintWriter(new StringWriter()),
        new PrintWriter(new StringWriter()),
        "agent",
        "init",
        "--folder",
        folder.toString());
    Files.write(folder.resolve("deployment.json"), market.deployment().toJson());
    return AgentSettings.load(
        folder.resolve("agent.json"),
        Map.of(
            "ASSAY_AGENT_RPC",
            "[\"" + market.anvil.url() + "\"]",
            "ASSAY_AGENT_COORDINATOR__ADDRESS",
            "127.0.0.1:" + servers.coordinator.port(),
            "ASSAY_AGENT_COORDINATOR__PIN",
            coordinatorPin.hex(),
            "ASSAY_AGENT_MODELS",
            "[]",
            "ASSAY_AGENT_HEALTH_PORT",
            "0",
            "ASSAY_AGENT_STAKE",
            stake.toString(),
            "ASSAY_AGENT_INFERENCE",
            "{\"models\": [\"a/b\"], \"inputPrice\": 1, \"outputPrice\": 2, \"reserve\": "
                + RESERVE
                + "}"));
  }

  /** Commits a window whose session does not exist. Nobody clears it. */
  private static Bytes32 commit(ContractMarket market, Address device) throws Exception {
    Bytes32 any = Keccak.hashUtf8("any");
    var responses =
        List.of(new InferenceResponse(any, any, any, any, 1, 1, BigInteger.ONE, BigInteger.ZERO));
    InferenceWindow window = Windows.of(device, any, 1, Bytes32.ZERO, responses);
    Bytes32 id = window.digest(market.domain());
    SortedMap<Address, SignedMessage<WindowAck>> certificate = new TreeMap<>();
    for (int i = 0; i < 3; i++) {
      var key = FakeNet.key("oracle " + i);
      var ack = new WindowAck(id, Keccak.hashUtf8("seed " + i));
      certificate.put(key.address(), new SignedMessage<>(ack, ack.sign(market.domain(), key)));
    }
    assertThat(market.isCommitting(id)).isFalse();
    market.commit(window, Windows.charges(responses), certificate);
    return id;
  }

  private Bytes32 commitAfterARefill(AnvilMarket chain, LoadedAgent config) throws Exception {
    var rpc = chain.contracts.rpc();
    Address device = config.deviceKey().address();
    try (var store = SqliteStore.open(folder.resolve("device.db"));
        var sender =
            new TransactionSender(
                rpc,
                KeySigner.of(config.deviceKey()),
                store,
                SenderConfig.standard(),
                AssayErrors.reasons())) {
      sender.start();
      await().atMost(TIMEOUT).until(() -> sender.gas().isPresent());
      var onboarding =
          new Onboarding(chain.contracts, sender, config.deviceKey(), config.provider());
      var market = new ContractMarket(rpc, chain.contracts, sender, onboarding);
      assertThatThrownBy(() -> commit(market, device)).hasMessageContaining("waits for ETH");
      // Enough for this commit, but less than the estimate that pauses sales.
      BigInteger wei = sender.gas().orElseThrow().maxFeeWei().multiply(BigInteger.valueOf(420_000));
      chain.anvil.ask("anvil_setBalance", device.hex(), "0x" + wei.toString(16));
      Bytes32 id = commit(market, device);
      assertThat(market.chargedSessions(id, market.window(id).committedAt())).isEmpty();
      return id;
    }
  }

  @Test
  void anUnfundedCommitIsNotQueuedAndOldHeldPayIsShown() throws Exception {
    List<NodeCertificate> certificates = NetServers.certificates();
    FakeNet net = new FakeNet(new WordRuntime(), WordRuntime.MODEL);
    try (AnvilMarket market =
            new AnvilMarket(folder, net.committee.keys(), NetServers.oraclePins(certificates));
        NetServers servers = new NetServers(net, certificates)) {
      BigInteger bond = market.contracts.inference().params().bond();
      LoadedAgent config = config(market, servers, certificates.get(4).pin(), bond);
      market.anvil.fund(config.provider());
      market.giveTokens(config.provider(), bond.longValueExact() + RESERVE);
      try (AgentNode node = AgentNode.start(config)) {
        awaitStatus(node, "inference member");
      }
      Bytes32 window = commitAfterARefill(market, config);

      market.anvil.ask("evm_increaseTime", Duration.ofDays(5).toSeconds());
      market.anvil.ask("evm_mine");

      assertThat(earnings(market)).contains(window.hex());
    }
  }

  private String earnings(AnvilMarket market) throws IOException {
    Path file = folder.resolve("agent.json");
    Files.writeString(
        file,
        Files.readString(file)
            .replace("http://127.0.0.1:8545", market.url().toString())
            .replace("\"healthPort\": 7371", "\"healthPort\": " + LoopbackPorts.reserve()));
    StringWriter out = new StringWriter();
    PrintWriter writer = new PrintWriter(out, true);
    AgentCommand.execute(writer, writer, "agent", "earnings", "--json", "--config=" + file);
    return out.toString();
  }

  @Test
  void joinsFundsItsReserveOnceAndGetsBothBack() throws Exception {
    List<NodeCertificate> certificates = NetServers.certificates();
    FakeNet net = new FakeNet(new WordRuntime(), WordRuntime.MODEL);
    try (AnvilMarket market =
            new AnvilMarket(folder, net.committee.keys(), NetServers.oraclePins(certificates));
        NetServers servers = new NetServers(net, certificates)) {
      BigInteger bond = market.contracts.inference().params().bond();
      LoadedAgent config = config(market, servers, certificates.get(4).pin(), bond);
      Address provider = config.provider();
      market.anvil.fund(provider);
      market.giveTokens(provider, bond.longValueExact() + 3 * RESERVE);

      try (AgentNode node = AgentNode.start(config)) {
        awaitStatus(
            node,
            "inference member, not suspended; served $0.00, held $0.00, reserve $0.0005",
            "No listed model matches \"a/b\"");
        assertThat(market.contracts.money().freeStake(provider)).isZero();
        URI metrics = URI.create("http://127.0.0.1:" + node.healthPort() + "/actuator/prometheus");
        try (InputStream scrape = metrics.toURL().openStream()) {
          MonitoringFilesTest.checkAgainst(
              new String(scrape.readAllBytes(), StandardCharsets.UTF_8));
        }
      }
      try (AgentNode node = AgentNode.start(config)) {
        assertThat(assay(node, "status --json")).contains("\"reserve\":\"500\"");
        assay(node, "inference leave");
        awaitStatus(node, "inference left");
        assertThat(market.contracts.money().freeStake(provider)).isEqualTo(bond);
        assertThat(market.contracts.money().credit(provider)).isEqualTo(RESERVE);
        assertThat(market.contracts.money().tokenBalance(provider)).isEqualTo(2 * RESERVE);

        assay(node, "inference join");
        awaitStatus(node, "inference member");
        assertThat(market.contracts.inference().account(provider).bonded()).isTrue();
      }
      assertThat(net.offers).as("job offers").isEmpty();
    }
  }
}
