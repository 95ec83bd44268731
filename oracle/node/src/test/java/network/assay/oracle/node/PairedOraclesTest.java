package network.assay.oracle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import network.assay.oracle.node.testing.AnvilJobs;
import network.assay.oracle.node.testing.MovingAddress;
import network.assay.oracle.node.testing.OracleProcess;
import network.assay.oracle.node.testing.TestAgent;
import network.assay.oracle.node.testing.TestHsm;
import network.assay.oracle.node.testing.TestPostgres;
import network.assay.oracle.replay.OnnxModelRunner;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four oracles over the real contracts; the last has two nodes and a PostgreSQL. The active one is
 * paused, and wakes up when the other has voted in its place. One of the others has its votes' key
 * in an HSM, where SoftHSM is installed. Some minute.
 */
@Tag("deep")
class PairedOraclesTest {
  private static final List<Integer> SINGLE = List.of(0, 1, 2);
  private static final int IN_HARDWARE = 2;
  private static final int PAIR = 3;
  private static final int TAKEOVER_MS = 5_000;

  @TempDir private Path folder;
  private final List<Address> keys = new ArrayList<>();
  private final List<Bytes32> pins = new ArrayList<>();
  private final List<Integer> peerPorts = new ArrayList<>();
  private final List<Integer> ingressPorts = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private Map<String, String> hardware = Map.of();
  private boolean settledWithoutFirstOracle;

  /** A process with the ports of its own machine. */
  private record Node(OracleProcess process, int peerPort, int ingressPort, int healthPort) {}

  private void keys(int oracle) {
    PrintWriter out = new PrintWriter(new StringWriter());
    Path home = folder.resolve("oracle-" + oracle);
    assertThat(OracleCommand.execute(out, out, "oracle", "init", "--folder", home.toString()))
        .isZero();
    keys.add(KeyFiles.load(home.resolve("oracle.key"), Optional.empty()).address());
    pins.add(NodeCertificate.load(home.resolve("tls.pem")).pin());
  }

  private Node start(String name, int oracle, int peerPort, int ingressPort, AnvilProcess anvil)
      throws IOException {
    int healthPort = LoopbackPorts.reserve();
    Map<String, Object> config = new HashMap<>();
    config.put("dataFolder", name);
    config.put("oracleKeyFile", "oracle.key");
    config.put("tlsFile", "tls.pem");
    config.put("rpcUrls", List.of(anvil.url().toString()));
    config.put("deploymentFile", "../deployment.json");
    config.put("ingressListen", "127.0.0.1:" + ingressPort);
    config.put("peerListen", "127.0.0.1:" + peerPort);
    config.put("healthListen", "127.0.0.1:" + healthPort);
    config.put("openTimeoutMs", 120_000);
    config.put("confirmationsBlocks", 1);
    List<Map<String, String>> peers = new ArrayList<>();
    for (int peer = 0; peer <= PAIR; peer++) {
      if (peer != oracle) {
        peers.add(
            Map.of("oracle", keys.get(peer).hex(), "address", "127.0.0.1:" + peerPorts.get(peer)));
      }
    }
    config.put("peers", peers);
    return new Node(
        new OracleProcess(
            written(name, oracle, config),
            folder.resolve(name + ".log"),
            oracle == IN_HARDWARE ? hardware : Map.of()),
        peerPort,
        ingressPort,
        healthPort);
  }

  private Path written(String name, int oracle, Map<String, Object> config) throws IOException {
    Path file = folder.resolve("oracle-" + oracle).resolve(name + ".json");
    if (oracle == PAIR) {
      config.put(
          "pair",
          Map.of(
              "databaseUrl",
              databaseUrl,
              "user",
              "postgres",
              "passwordFile",
              "database.password",
              "takeoverMs",
              TAKEOVER_MS));
    }
    return Files.writeString(file, Json.write(config));
  }

  private void moveKeyToHardware() throws Exception {
    Optional<TestHsm> hsm = TestHsm.start(folder);
    if (hsm.isPresent()) {
      hsm.get().take(folder.resolve("oracle-" + IN_HARDWARE).resolve("oracle.key"));
      hardware = hsm.get().environment();
    }
  }

  private String databaseUrl = "";

  private String health(Node node) throws InterruptedException {
    URI page = URI.create("http://127.0.0.1:" + node.healthPort() + "/health");
    try {
      return http.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString())
          .body();
    } catch (IOException notYet) {
      return "";
    }
  }

  private void await(Node node, String health) throws Exception {
    boolean _ =
        KilledOraclesTest.patiently(
            health,
            () -> {
              node.process().requireAlive();
              String page = health(node);
              return Optional.of(true)
                  .filter(_ -> page.contains("\"health\" : \"" + health + "\""));
            });
  }

  /** Without SoftHSM the takeover is still tested, and the HSM part is reported as skipped. */
  @TestFactory
  List<DynamicTest> takeover() {
    return List.of(
        dynamicTest("the other node takes over and the paused one ends", this::runTakeover),
        dynamicTest(
            "an oracle with its key in an HSM signs",
            () -> {
              assumeFalse(hardware.isEmpty(), "SKIPPED: install the package softhsm2");
              assertThat(settledWithoutFirstOracle)
                  .as("a job that needs its vote settled")
                  .isTrue();
            }));
  }

  private void runTakeover() throws Exception {
    for (int oracle = 0; oracle <= PAIR; oracle++) {
      keys(oracle);
    }
    moveKeyToHardware();
    Path password = folder.resolve("oracle-" + PAIR).resolve("database.password");
    Files.writeString(password, "none");
    Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
    int[] own = {
      LoopbackPorts.reserve(),
      LoopbackPorts.reserve(),
      LoopbackPorts.reserve(),
      LoopbackPorts.reserve()
    };
    List<Node> nodes = new ArrayList<>();
    try (TestPostgres postgres = TestPostgres.start();
        AnvilProcess anvil = AnvilProcess.start("--block-time", "1");
        MovingAddress peers = new MovingAddress(own[0]);
        MovingAddress ingress = new MovingAddress(own[1]);
        AnvilJobs jobs = new AnvilJobs(anvil, folder, keys, pins);
        OnnxModelRunner models = new OnnxModelRunner()) {
      databaseUrl = postgres.url();
      keys.forEach(anvil::fund);
      while (peerPorts.size() < PAIR) {
        peerPorts.add(LoopbackPorts.reserve());
        ingressPorts.add(LoopbackPorts.reserve());
      }
      peerPorts.add(peers.port());
      ingressPorts.add(ingress.port());
      for (int oracle : SINGLE) {
        nodes.add(
            start(
                "node-" + oracle, oracle, peerPorts.get(oracle), ingressPorts.get(oracle), anvil));
      }
      Node first = start("first", PAIR, own[0], own[1], anvil);
      nodes.add(first);
      for (Node node : nodes) {
        await(node, "UP");
      }
      Node second = start("second", PAIR, own[2], own[3], anvil);
      nodes.add(second);
      await(second, "PASSIVE");
      try (TestAgent agent = new TestAgent(ingressPorts, pins)) {
        KilledOraclesTest.settle(jobs, agent, jobs.running(1, models), List.of(0, 1, 2, PAIR));

        long silentNs = System.nanoTime();
        first.process().signal("STOP");
        nodes.getFirst().process().close(); // now nothing is decided without the pair and the HSM
        peers.move(own[2]);
        ingress.move(own[3]);
        await(second, "UP");
        System.out.printf(
            "pair: the second was up %d ms after the first fell silent; takeoverMs is %d%n",
            (System.nanoTime() - silentNs) / 1_000_000, TAKEOVER_MS);
        KilledOraclesTest.settle(jobs, agent, jobs.running(2, models), List.of(1, 2, PAIR));
        settledWithoutFirstOracle = true;

        first.process().signal("CONT");
        assertThat(first.process().awaitEnd()).contains("The other node of this oracle takes over");
        KilledOraclesTest.settle(jobs, agent, jobs.running(3, models), List.of(1, 2, PAIR));
      }
      for (Node node : List.of(nodes.get(1), nodes.get(2), second)) {
        assertThat(metrics(node)).contains("assay_oracle_equivocation_seen_total 0.0\n");
      }
    } finally {
      nodes.forEach(node -> node.process().close());
    }
  }

  private String metrics(Node node) throws IOException, InterruptedException {
    URI page = URI.create("http://127.0.0.1:" + node.healthPort() + "/metrics");
    return http.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }
}
