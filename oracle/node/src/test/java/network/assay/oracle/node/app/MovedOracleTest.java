package network.assay.oracle.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.testing.MonitoringFiles;
import network.assay.oracle.node.testing.WholeCommittee;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four nodes with the files that {@code init} writes, of which only the description changes. */
@Tag("integration")
class MovedOracleTest {
  @TempDir private Path folder;
  private final List<OracleNode> nodes = new ArrayList<>();
  private final List<Oracle> described = new ArrayList<>();
  private WholeCommittee committee;

  @BeforeEach
  void deploy() throws Exception {
    committee = new WholeCommittee(folder, _ -> Map.of());
    for (int oracle : WholeCommittee.ALL) {
      described.add(
          new Oracle(
              committee.keys().get(oracle), "127.0.0.1:" + committee.ingressPorts().get(oracle)));
      Files.delete(committee.file(oracle));
    }
    publish();
  }

  @AfterEach
  void stop() {
    nodes.forEach(OracleNode::close);
    committee.close();
  }

  private void publish() throws IOException {
    Deployment at = committee.jobs().contracts().deployment();
    Files.write(
        folder.resolve("team.json"),
        NetworkDescription.of(at, List.of(committee.anvil().url()), described, Optional.empty())
            .toJson());
    nodes.forEach(node -> node.bean(DescribedOracles.class).refresh());
  }

  private void init(int oracle, String option, String value) {
    assertThat(
            WholeCommittee.run(
                "oracle", "init", "--folder", committee.home(oracle).toString(), option, value))
        .endsWith("exit 0");
  }

  private void join(int oracle) {
    init(oracle, "--network", folder.resolve("team.json").toString());
    OracleConfig config = committee.read(oracle);
    assertThat(config.peers()).isEmpty();
    assertThat(config.disputes().oracles()).isEmpty();
    nodes.add(OracleNode.start(config));
  }

  private String run(String command, int oracle) {
    return WholeCommittee.run("oracle", command, "--config", committee.file(oracle).toString());
  }

  private void awaitUp(int oracle) {
    Await.polling("up", 200)
        .untilAsserted(() -> assertThat(nodes.get(oracle).status().getReasonsList()).isEmpty());
  }

  private void awaitReason(int oracle, String text) {
    Await.polling(text, 200)
        .untilAsserted(() ->
            assertThat(nodes.get(oracle).status().getReasonsList().toString()).contains(text));
  }

  @Test
  void theOthersFollowAMoveAndARotation() throws Exception {
    WholeCommittee.ALL.forEach(this::join);
    WholeCommittee.ALL.forEach(this::awaitUp);
    MonitoringFiles.check(nodes.getFirst().engine().metrics().text());
    assertThat(run("check", 3)).contains("GOOD  published address");
    HostPort oldPeerPort = described.get(3).peer();
    move();
    overrideWith(oldPeerPort);
    rotate();
  }

  private void move() throws IOException {
    nodes.removeLast().close();
    awaitReason(0, "No connection to oracle " + committee.keys().get(3));
    assertThat(nodes.getFirst().status().getHealth()).isEqualTo("DEGRADED");
    assertThat(nodes.getFirst().engine().metrics().text())
        .contains("assay_oracle_peers_missing 1.0");

    int port = LoopbackPorts.reserveRange(4);
    String config = Files.readString(committee.file(3));
    for (int i = 0; i < 4; i++) {
      config =
          config.replace(
              "127.0.0.1:" + (committee.ingressPorts().get(3) + i), "127.0.0.1:" + (port + i));
    }
    Files.writeString(committee.file(3), config);
    nodes.add(OracleNode.start(committee.read(3)));
    assertThat(run("check", 3)).contains("LOOK  published address");

    described.set(3, new Oracle(committee.keys().get(3), "127.0.0.1:" + port));
    publish();
    WholeCommittee.ALL.forEach(this::awaitUp);
    assertThat(nodes.getFirst().bean(NodeResources.class).addresses().evidenceSources())
        .contains(new EvidenceClient.Source(committee.keys().get(3), "127.0.0.1", port));
  }

  private void overrideWith(HostPort stale) throws IOException {
    String config = Files.readString(committee.file(0));
    var entry = Map.of("oracle", committee.keys().get(3), "address", stale.toString());
    Files.writeString(
        committee.file(0), "{\"peers\": [" + Json.write(entry) + "]," + config.substring(1));
    assertThat(run("reload", 0)).contains("3 peers; links opened: 1, closed: 1");
    awaitReason(0, "\"peers\" has " + stale);
    assertThat(run("check", 0)).contains("\"peers\" has " + stale);

    Files.writeString(committee.file(0), config);
    assertThat(run("reload", 0)).endsWith("exit 0");
    awaitUp(0);
  }

  private void rotate() throws Exception {
    String address = "127.0.0.1:" + LoopbackPorts.reserveRange(4);
    init(4, "--address", address);
    Address key =
        KeyFiles.load(committee.home(4).resolve("oracle.key"), Optional.empty()).address();
    committee.anvil().fund(key);
    described.set(3, new Oracle(key, address));
    publish();
    join(4);
    assertThat(nodes.getFirst().engine().inside().links().endpoints()).doesNotContainKey(key);

    List<OracleNode> next = Stream.of(0, 1, 2, 4).map(nodes::get).toList();
    committee
        .jobs()
        .rotate(
            next.stream().map(OracleNode::address).toList(),
            next.stream().map(OracleNode::pin).toList());
    awaitUp(4);
    Await.until(
        "the old and the new member", () -> nodes.getFirst().status().getPeersConnected() == 4);
  }
}
