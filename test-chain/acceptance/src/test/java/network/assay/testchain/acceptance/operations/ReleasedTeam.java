package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.agent.app.AgentSettings;
import network.assay.agent.app.LoadedAgent;
import network.assay.contracts.cli.ContractsCommand;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.check.DeploymentCheck;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.coordinator.app.CoordinatorConfig;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.testchain.devnet.HubModels;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The folder that a release's {@code network init} wrote, beside its chain. The roles have fixed
 * ports, so their files are read, but no role starts.
 */
final class ReleasedTeam implements AutoCloseable {
  private static final int SEATS = 4;

  /** The descriptions keep the recorded endpoint, because it is part of the network's id. */
  private static final Set<String> FILES_WITH_OWN_ENDPOINT =
      Set.of("network.jsonc", "oracle.json", "coordinator.json", "agent.json");

  private final Path folder;
  private final Path root;
  private final AnvilProcess chain;
  private final NetworkDescription description;
  private final AssayContracts contracts;

  ReleasedTeam(String commit, Path folder) throws IOException, InterruptedException {
    this.folder = folder;
    root = folder.resolve("assay-network");
    ReleasedData.extract(commit + "-network", folder);
    description = load(root.resolve("coordinator/team-network.json").toString());
    chain = ReleasedData.startChain(folder);
    contracts = new AssayContracts(chain.rpc(), description.deployment());
    relocate();
  }

  private void relocate() throws IOException {
    String recorded = description.rpc().getFirst().toString();
    try (Stream<Path> files = Files.walk(root, 2)) {
      for (Path file : files.toList()) {
        if (FILES_WITH_OWN_ENDPOINT.contains(file.getFileName().toString())) {
          String text = Files.readString(file).replace("@FOLDER@", folder.toString());
          Files.writeString(file, text.replace(recorded, chain.url().toString()));
        }
      }
    }
  }

  void everyOracleHasItsSeat() {
    Committee committee = contracts.committee().committee(contracts.committee().currentEpoch());
    BigInteger bond = NetworkFile.read(root.resolve("network.jsonc")).oracles().bondMin();
    List<Address> panel = new ArrayList<>();
    for (int seat = 1; seat <= SEATS; seat++) {
      OracleConfig member = oracle("oracle-" + seat);
      Address key = address(member.oracleKeyFile());
      assertThat(committee.keys()).contains(key);
      assertThat(NodeCertificate.load(member.tlsFile()).pin())
          .isEqualTo(committee.pins().get(committee.indexOf(key)));
      assertThat(contracts.oracleStake().bond(key).active()).isPositive().isEqualTo(bond);
      panel.add(address(oracle("panel-" + seat).oracleKeyFile()));
    }
    assertThat(contracts.seats().members()).containsExactlyInAnyOrderElementsOf(panel);
  }

  private OracleConfig oracle(String seat) {
    OracleConfig config = OracleConfig.read(root.resolve(seat + "/oracle.json"), Map.of());
    assertThat(config.rpcUrls()).containsExactly(chain.url());
    assertThat(config.network().orElseThrow()).endsWith("#" + description.id());
    return config;
  }

  void theProviderFindsItsCoordinator() {
    Path home = root.resolve("coordinator");
    CoordinatorConfig coordinator =
        CoordinatorConfig.read(home.resolve("coordinator.json"), Map.of());
    // Its paths are relative to the folder in which it starts.
    Path tls = home.resolve(coordinator.dataFolder()).resolve("coordinator-tls.pem");
    assertThat(load(home + "/" + coordinator.network().orElseThrow()).id())
        .isEqualTo(description.id());

    LoadedAgent agent = AgentSettings.load(root.resolve("provider/agent.json"), Map.of());
    assertThat(agent.settings().coordinator().pin()).isEqualTo(NodeCertificate.load(tls).pin());
    assertThat(agent.settings().network().orElseThrow()).endsWith("#" + description.id());
    assertThat(agent.inference().orElseThrow().models())
        .map(model -> model.name())
        .containsExactly(HubModels.CHAT);
    assertThat(contracts.money().tokenBalance(agent.provider())).isEqualTo(1_000_000_000);
  }

  void aRepeatedInitSendsNothingAndPrintsTheSameAddress() {
    chain.ask("evm_setTime", chain.nowS());
    chain.ask("anvil_setIntervalMining", 1);
    JsonNode sent = teamsTransactions();

    assertThat(init().required("network").asString()).isEqualTo(recordedAddress());
    assertThat(teamsTransactions()).isEqualTo(sent);
  }

  /** Later releases have another TeamDollar. Needs a chain that makes blocks. */
  void itsTokenAndMarketsStay() throws IOException {
    // Preparing a model needs the launcher, and no address depends on it.
    String text =
        Files.readString(root.resolve("network.jsonc")).replace('"' + HubModels.CHAT + '"', "");
    String file = "--network=" + Files.writeString(root.resolve("no-model.jsonc"), text);
    Path book = root.resolve("deployments/31337.json");
    String state = "--state=" + folder.resolve("state");
    JsonNode sent = teamsTransactions();

    assertThat(DeploymentCheck.run(chain.rpc(), contracts.deployment()))
        .noneMatch(CheckResult::isBad);
    assertThat(
            ReleasedDataTest.run(
                ContractsCommand::execute, "deploy", "--yes", file, state, "--out=" + book))
        .contains("Already deployed");
    assertThat(failure("deploy", "--yes", file, state, "--upgrade=" + book))
        .contains("nothing to upgrade");
    assertThat(
            failure(
                "wallet",
                "minter",
                "0x" + "5a".repeat(20),
                "--key=" + folder.resolve("team.key"),
                "--deployment=" + book,
                "--rpc=" + chain.url(),
                state))
        .contains("its minter cannot change");
    assertThat(teamsTransactions()).isEqualTo(sent);
  }

  private static String failure(String... words) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertThat(ContractsCommand.execute(out, out, words)).as("%s", text).isNotZero();
    return text.toString();
  }

  /** The folder then has only the address of that oracle's key. Needs a chain that makes blocks. */
  void aRefillReachesAnOracleThatHasMoved() throws IOException {
    Path moved = Files.move(root.resolve("oracle-1"), folder.resolve("moved"));

    init("--eth=1");

    assertThat(chain.rpc().compareBalance(address(moved.resolve("oracle.key")).hex()))
        .isEqualTo(BigInteger.TEN.pow(18));
    assertThat(root.resolve("oracle-1")).doesNotExist();
  }

  private JsonNode init(String... more) {
    Stream<String> words =
        Stream.of(
            "network",
            "init",
            "--rpc=" + chain.url(),
            "--key=" + folder.resolve("team.key"),
            "--model=" + HubModels.CHAT,
            "--folder=" + root,
            "--yes",
            "--json");
    String[] line = Stream.concat(words, Stream.of(more)).toArray(String[]::new);
    return JsonMapper.shared().readTree(ReleasedDataTest.run(ContractsCommand::execute, line));
  }

  private JsonNode teamsTransactions() {
    return chain.ask(
        "eth_getTransactionCount", address(folder.resolve("team.key")).hex(), "pending");
  }

  private String recordedAddress() {
    return JsonMapper.shared().readTree(folder.resolve("init.json")).required("network").asString();
  }

  private static NetworkDescription load(String file) {
    return NetworkAddress.parse(file).load();
  }

  private static Address address(Path key) {
    return KeyFiles.load(key, Optional.empty()).address();
  }

  @Override
  public void close() {
    chain.close();
  }
}
