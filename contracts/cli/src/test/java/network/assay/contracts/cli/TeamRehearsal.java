package network.assay.contracts.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.TeamDollarAbi;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.OracleRegistration;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Tls;
import network.assay.contracts.service.compose.ComposeProject;
import tools.jackson.databind.JsonNode;

/**
 * A folder like that of {@code network init}, on Anvil with the testnet's delays and a timelock of
 * an hour. A node is only a port with its TLS key.
 */
final class TeamRehearsal implements AutoCloseable {
  static final Address TEAM = AnvilProcess.FUNDED_KEY.address();
  static final List<String> SEATS =
      Stream.of("oracle-", "panel-")
          .flatMap(body -> IntStream.rangeClosed(1, 4).mapToObj(number -> body + number))
          .toList();

  final Path root;
  final AnvilProcess chain = AnvilProcess.start();
  final AssayContracts contracts;
  private final Map<Path, Integer> ports = new HashMap<>();
  private final Properties properties = (Properties) System.getProperties().clone();
  private final List<Server> nodes = new ArrayList<>();

  TeamRehearsal(Path root) throws IOException {
    this.root = root;
    System.setProperty("assay.home", "../..");
    Files.createDirectories(root.resolve("coordinator"));
    Path key = DeployedNetwork.keyFile(root.resolve("team.key"), AnvilProcess.FUNDED_KEY);
    String committee = lines("oracle", this::entry);
    String panel =
        lines("panel", node -> "\"%s@127.0.0.1:%d\"".formatted(key(node).address(), port(node)));
    Files.writeString(
        root.resolve("network.jsonc"),
        NetworkFile.template(NetworkFile.Template.TESTNET)
            .replace("11155111", "31337")
            .replace("http://127.0.0.1:8545", chain.url().toString())
            .replace(
                "// \"coordinator\": \"https://assay.example\"",
                "\"coordinator\": \"http://127.0.0.1:1\"")
            .replace(
                "{\"environment\": \"ASSAY_DEPLOYER_KEY\"},", "{\"keystore\": \"" + key + "\"},")
            .replace("// \"minter\"", "\"minter\"")
            .replace("\"timelockDelayS\": 604800", "\"timelockDelayS\": 3600")
            .replace("\"randao\": true", "\"randao\": false")
            .replace("// \"blockTimeS\"", "\"blockTimeS\"")
            .replace("\"committee\": [", "\"committee\": [\n" + committee)
            .replaceFirst("\"panel\": .*", "\"panel\": [\n" + panel + "],"));
    Path book = root.resolve("deployments/31337.json");
    assertThat(DeployedNetwork.runDeploy(root.resolve("network.jsonc"), book)).endsWith("exit 0");
    this.contracts = new AssayContracts(chain.rpc(), Deployment.parse(Files.readAllBytes(book)));
    writeCompose();
    chain.fund(operator());
    for (String seat : SEATS.subList(0, 4)) {
      mint(operator(), bond());
      stake(operator(), root.resolve(seat));
    }
  }

  private String lines(String body, Function<Path, String> entry) {
    return SEATS.stream()
        .filter(seat -> seat.startsWith(body))
        .map(seat -> "    %s, // %s\n".formatted(entry.apply(root.resolve(seat)), seat))
        .collect(Collectors.joining());
  }

  private void writeCompose() throws IOException {
    List<ComposeProject.Service> services = new ArrayList<>();
    for (String seat : SEATS) {
      var _ = certificate(root.resolve(seat));
      Files.writeString(
          root.resolve(seat + "/oracle.json"),
          "{\"ingressListen\": \"127.0.0.1:%d\"}".formatted(port(root.resolve(seat))));
      services.add(new ComposeProject.Service(seat, "oracle", seat, 7600 + services.size()));
    }
    Files.writeString(
        Files.createDirectories(root.resolve("provider")).resolve("agent.json"), "{}");
    services.add(new ComposeProject.Service("provider", "agent", "provider", 7610));
    new ComposeProject(root, services, Optional.empty()).write();
  }

  private int port(Path node) {
    return ports.computeIfAbsent(node, _ -> LoopbackPorts.reserve());
  }

  Secp256k1.PrivateKey keyFile(String name) {
    return KeyFiles.loadOrGenerate(root.resolve(name), Optional.empty());
  }

  Secp256k1.PrivateKey key(Path node) {
    return KeyFiles.loadOrGenerate(node.resolve("oracle.key"), Optional.empty());
  }

  Address account(String seat) {
    return key(root.resolve(seat)).address();
  }

  Address operator() {
    return keyFile("operator.key").address();
  }

  /** What {@code oracle init} prints. */
  String entry(Path node) {
    return "{\"key\":\"%s\",\"pin\":\"%s\",\"address\":\"127.0.0.1:%d\"}"
        .formatted(key(node).address(), certificate(node).pin(), port(node));
  }

  private static NodeCertificate certificate(Path node) {
    return NodeCertificate.loadOrGenerate(node.resolve("tls.pem"));
  }

  void start(Path node) throws IOException {
    nodes.add(
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port(node)))
            .sslContext(Tls.serverForAll(certificate(node), _ -> false))
            .build()
            .start());
  }

  BigInteger bond() {
    return contracts.oracleStake().params().bondMin();
  }

  void mint(Address wallet, BigInteger amount) {
    send(TEAM, contracts.money().faucet("-", wallet, amount));
  }

  void stake(Address operator, Path node) {
    OracleStakeCalls stake = contracts.oracleStake();
    var terms = new OracleRegistration(operator, key(node).address(), chain.nowS() + 600);
    send(operator, contracts.money().approve("-", contracts.deployment().vault(), bond()));
    send(operator, contracts.money().deposit("-", bond()));
    send(operator, stake.register("-", terms, bond(), terms.sign(stake.domain(), key(node))));
  }

  void send(Address from, TxIntent intent) {
    chain.as(from, intent.to().orElseThrow(), intent.data());
  }

  List<Address> committee() {
    return contracts.committee().committee(contracts.committee().currentEpoch()).keys();
  }

  String network(String words) {
    return DeployedNetwork.run(("network " + words + " --folder=" + root).split(" "));
  }

  JsonNode outcome(String words) {
    String output = network(words + " --json");
    assertThat(output).endsWith("exit 0");
    return Json.mapper()
        .readTree(output.substring(output.indexOf("{\"status"), output.lastIndexOf('\n')));
  }

  /** Repeats a command while it writes batches, which the Safe's address then sends. */
  JsonNode withSafe(Address safe, String words) throws IOException {
    String command =
        "%s --safe=%s --out=%s".formatted(words, safe, root.resolveSibling("batch.json"));
    JsonNode outcome = outcome(command);
    for (int round = 0; round < 3 && outcome.path("status").asString().equals("written"); round++) {
      execute(safe, outcome);
      outcome = outcome(command);
    }
    return outcome;
  }

  /** Sends the batch that a command has written, if any. */
  void execute(Address safe, JsonNode outcome) {
    if (outcome.path("status").asString().equals("written")) {
      JsonNode batch = Json.mapper().readTree(Path.of(outcome.path("file").asString()));
      for (JsonNode call : batch.path("transactions")) {
        chain.as(safe, Units.address(call.path("to").asString()), call.path("data").asString());
      }
    }
  }

  void awaitDate(JsonNode outcome) {
    assertThat(outcome.path("status").asString()).as("%s", outcome).isEqualTo("waiting");
    chain.pass(outcome.path("readyAtS").asLong() - chain.nowS() + 1);
  }

  String governance(String words) {
    return DeployedNetwork.run(
        "governance %2$s --network=%1$s/network.jsonc --deployment=%1$s/deployments/31337.json --state=%1$s/.assay/governance"
            .formatted(root, words)
            .split(" "));
  }

  void moveRolesTo(Address safe) {
    String proposal =
        "propose set proposers=A rotator=A emergency=A keeper=A".replace("A", safe.hex());
    assertThat(governance(proposal)).endsWith("exit 0");
    chain.pass(3_600);
    assertThat(governance("execute")).endsWith("exit 0");
    chain.fund(safe);
    chain.as(TEAM, contracts.deployment().token(), TeamDollarAbi.setMinter(safe).data());
  }

  /** The contents of the files that a team or a role reads. */
  Map<Path, String> files() throws IOException {
    Map<Path, String> contents = new HashMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (!file.startsWith(root.resolve(".assay"))) {
          contents.put(file, Keccak.hash(Files.readAllBytes(file)).hex());
        }
      }
    }
    return contents;
  }

  @Override
  public void close() {
    nodes.forEach(Server::shutdownNow);
    chain.close();
    System.setProperties(properties);
  }
}
