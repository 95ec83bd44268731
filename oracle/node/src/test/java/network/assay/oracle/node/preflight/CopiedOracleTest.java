package network.assay.oracle.node.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.contracts.service.preflight.Finding;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.testing.MovingAddress;
import network.assay.oracle.node.testing.OracleProcess;
import network.assay.oracle.node.testing.TestPostgres;
import network.assay.oracle.node.testing.WholeCommittee;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Copies of an oracle's folder, beside the running node and after its loss. */
@Tag("integration")
class CopiedOracleTest {
  private static WholeCommittee committee;
  @TempDir private Path folder;

  @BeforeAll
  static void deploy(@TempDir Path shared) throws Exception {
    committee = new WholeCommittee(shared, _ -> Map.of());
  }

  @AfterAll
  static void stop() {
    committee.close();
  }

  private static void init(Path home, String option, String value) {
    String said = WholeCommittee.run("oracle", "init", "--folder", home.toString(), option, value);
    assertThat(said).endsWith("exit 0");
  }

  /** A node that has joined with a description of its address, and has never run. */
  private final class Joined {
    final int port = LoopbackPorts.reserveRange(4);
    final Path home;
    final Address key;

    Joined(Path home) throws IOException {
      this.home = home;
      Files.deleteIfExists(home.resolve("oracle.json"));
      init(home, "--address", at(port));
      key = KeyFiles.load(home.resolve("oracle.key"), Optional.empty()).address();
      publish(port);
      init(home, "--network", folder.resolve("team.json").toString());
    }

    void publish(int published) throws IOException {
      Deployment deployment = committee.jobs().contracts().deployment();
      List<Oracle> oracles = new ArrayList<>(List.of(new Oracle(key, at(published))));
      for (int seat : WholeCommittee.ALL) {
        Address member = committee.keys().get(seat);
        if (!member.equals(key)) {
          oracles.add(new Oracle(member, at(committee.ingressPorts().get(seat))));
        }
      }
      Files.write(
          folder.resolve("team.json"),
          NetworkDescription.of(
                  deployment, List.of(committee.anvil().url()), oracles, Optional.empty())
              .toJson());
    }

    /** Copies the folder, and changes the copy's ports. */
    Path copy(String name, int first) throws IOException {
      Path copy = folder.resolve(name);
      FileSystemUtils.copyRecursively(home, copy);
      String text = Files.readString(copy.resolve("oracle.json"));
      for (int i = 0; i < 4; i++) {
        text = text.replace(at(port + i), at(first + i));
      }
      Files.writeString(copy.resolve("oracle.json"), text);
      return copy;
    }
  }

  private static String at(int port) {
    return "127.0.0.1:" + port;
  }

  private static OracleConfig config(Path home) {
    return OracleConfig.read(home.resolve("oracle.json"), Map.of());
  }

  private static List<String> refusals(Path home) {
    return refusals(config(home));
  }

  private static List<String> refusals(OracleConfig config) {
    return Preflight.beforeStart(config, false).stream()
        .filter(Finding::stops)
        .map(Finding::text)
        .toList();
  }

  private static String check(Path home) {
    return WholeCommittee.run("oracle", "check", "--config", home + "/oracle.json");
  }

  private static String answersAt(int port) {
    return "another process answers with this node's TLS key at " + at(port);
  }

  @Test
  void anOldCopyDoesNotStartBesideTheMovedNode() throws IOException {
    Joined old = new Joined(committee.home(0));
    int port = LoopbackPorts.reserveRange(4);
    Path moved = old.copy("moved", port);
    old.publish(port);
    assertThat(refusals(moved)).as("a planned move").isEmpty();
    try (OracleNode _ = OracleNode.start(config(moved))) {
      assertThat(refusals(old.home)).singleElement().asString().contains(answersAt(port));
      assertThat(check(old.home)).contains(answersAt(port)).endsWith("exit 1");
      assertThat(check(moved)).endsWith("exit 0");
    }
  }

  @Test
  void aMovedNodeWithoutASeatWaitsForItsOldCopyAndNotForTheDescription() throws IOException {
    Joined old = new Joined(folder.resolve("panel"));
    int port = LoopbackPorts.reserveRange(4);
    Path moved;
    try (OracleNode _ = OracleNode.start(config(old.home))) {
      old.publish(port);
      moved = old.copy("moved", port);
      assertThat(refusals(moved)).singleElement().asString().contains(answersAt(old.port));
      Files.delete(folder.resolve("team.json"));
      assertThat(refusals(moved)).singleElement().asString().contains(answersAt(old.port));
    }
    assertThat(refusals(moved)).isEmpty();
  }

  @Test
  void aRelayToTheNodeItselfAndAnotherKeyDoNotCount() throws IOException {
    Joined other = new Joined(folder.resolve("other"));
    Joined node = new Joined(committee.home(1));
    try (MovingAddress relay = new MovingAddress(node.port)) {
      node.publish(relay.port());
      assertThat(refusals(node.home)).isEmpty();
      try (OracleNode _ = OracleNode.start(config(node.home))) {
        assertThat(check(node.home)).contains("GOOD  published address").endsWith("exit 0");
        assertThat(refusals(node.home)).as("a restart while the old process exits").isEmpty();
        other.publish(node.port);
        assertThat(refusals(other.home)).as("a new key at an old address").isEmpty();
      }
    }
  }

  @Test
  void aSilentDescriptionAndASilentAddressDoNotCount() throws IOException {
    Joined node = new Joined(folder.resolve("node"));
    try (var silent = new ServerSocket(node.port, 8, InetAddress.getLoopbackAddress())) {
      var variables = Map.of("ASSAY_ORACLE_NETWORK", "http://" + at(silent.getLocalPort()));
      OracleConfig config = OracleConfig.read(node.home.resolve("oracle.json"), variables);
      Bytes32 pin = NodeCertificate.load(config.tlsFile()).pin();
      assertThat(new SecondProcess(config, node.key, pin, Duration.ofSeconds(1)).find()).isEmpty();
    }
  }

  @Test
  void aNodeThatAnswersSlowlyCounts() throws IOException {
    Joined old = new Joined(folder.resolve("old"));
    int port = LoopbackPorts.reserveRange(4);
    try (OracleNode _ = OracleNode.start(config(old.copy("moved", port)));
        var slow = new MovingAddress(port, Duration.ofSeconds(OracleProbe.TIMEOUT_S + 1))) {
      old.publish(slow.port());
      assertThat(refusals(old.home)).singleElement().asString().contains(answersAt(slow.port()));
    }
  }

  @Test
  void aStandbyStartsBesideTheActiveNode() throws Exception {
    Joined active = new Joined(committee.home(2));
    Files.writeString(active.home.resolve("password"), "none");
    Path standby = active.copy("standby", LoopbackPorts.reserveRange(4));
    try (TestPostgres postgres = TestPostgres.start()) {
      var pair =
          Map.of("databaseUrl", postgres.url(), "user", "postgres", "passwordFile", "password");
      var variables = Map.of("ASSAY_ORACLE_PAIR", Json.write(pair));
      try (OracleNode _ =
          OracleNode.start(OracleConfig.read(active.home.resolve("oracle.json"), variables))) {
        assertThat(refusals(OracleConfig.read(standby.resolve("oracle.json"), variables)))
            .isEmpty();
        assertThat(refusals(standby)).singleElement().asString().contains(answersAt(active.port));
      }
    }
  }

  @Test
  void aBackupFromBeforeTheFirstStartIsRefusedAlthoughNoQuorumIncludedTheKey() throws Exception {
    Joined node = new Joined(committee.home(3));
    Path backup = node.copy("backup", node.port);
    assertThat(refusals(backup)).as("before the first start").isEmpty();

    Path log = folder.resolve("oracle.log");
    try (OracleProcess _ = new OracleProcess(committee.file(3), log, Map.of())) {
      Await.polling("started", 200).until(() -> Files.readString(log).contains("health   http"));
      Await.polling("the first transaction", 200).until(() -> nonce(node) == 1);
    }

    assertThat(refusals(backup))
        .singleElement()
        .asString()
        .contains("has no signing history", "as the chain shows", "assay network recover");
    assertThat(refusals(node.home)).isEmpty();
  }

  private static long nonce(Joined node) {
    return committee.anvil().rpc().read("the nonce", at -> at.nonceLatest(node.key.hex()));
  }
}
