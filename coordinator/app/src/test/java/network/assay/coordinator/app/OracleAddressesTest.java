package network.assay.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.coordinator.app.agents.OracleClients;
import network.assay.coordinator.app.agents.OracleDirectory;
import network.assay.coordinator.app.agents.OracleEntry;
import network.assay.coordinator.app.agents.OracleTarget;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator follows its oracles through outages, moves and rotations. */
@Tag("integration")
class OracleAddressesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path folder;
  private final List<TestOracle> oracles = new ArrayList<>();

  @BeforeEach
  void startOracles() throws IOException {
    for (int i = 0; i < 5; i++) {
      oracles.add(new TestOracle());
    }
  }

  @AfterEach
  void stopOracles() {
    oracles.forEach(TestOracle::close);
  }

  private static Address key(int index) {
    return TestNetwork.key("oracle " + index).address();
  }

  private List<Bytes32> pins() {
    return oracles.stream().map(oracle -> oracle.target().pin()).toList();
  }

  private Path publish(Deployment at, List<URI> rpc) throws IOException {
    List<Oracle> all =
        IntStream.range(0, 5)
            .mapToObj(i -> new Oracle(key(i), oracles.get(i).target().target()))
            .toList();
    return Files.write(
        folder.resolve("team.json"),
        NetworkDescription.of(at, rpc, all, Optional.empty()).toJson());
  }

  private CoordinatorNode initAndStart(TestNetwork network) throws IOException {
    Path team = publish(network.at, List.of(network.anvil.url()));
    Path home = folder.resolve("coordinator");
    assertThat(
            CoordinatorCommand.commandLine()
                .execute("coordinator", "init", "--network=" + team, "--folder=" + home))
        .isZero();
    CoordinatorConfig written = CoordinatorConfig.read(home.resolve("coordinator.json"), Map.of());
    assertThat(written.oracles()).isEmpty();
    assertThat(written.objects().consumerBytesMax()).isEqualTo(256L << 30);
    TestConfig config =
        new TestConfig(network.anvil.url(), written.dataFolder())
            .onSharedServer()
            .with("NETWORK", written.network().orElseThrow())
            .with("MANAGEMENT_LISTEN", "127.0.0.1:0");
    return CoordinatorNode.start(config.build(), network.at, TestNetwork.COORDINATOR);
  }

  private static void awaitText(int port, String path, String... parts) {
    URI url = URI.create("http://127.0.0.1:" + port + path);
    try (BoundedHttp http = new BoundedHttp(TIMEOUT, 1 << 20)) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(new String(http.get(url).body().toArray(), StandardCharsets.UTF_8))
                  .contains(parts));
    }
  }

  @Test
  void oneChangeOfTheTeamsDescriptionMovesAnOracle() throws Exception {
    try (TestNetwork network =
            new TestNetwork(folder, pins().subList(0, 4), MarketParams.development());
        CoordinatorNode node = initAndStart(network)) {
      awaitText(node.httpPort(), "/v1/health", "4 of 4 oracles");
      OracleTarget old = oracles.getFirst().target();
      oracles.set(0, oracles.getFirst().move());
      awaitText(
          node.managementPort(),
          "/actuator/prometheus",
          "oracle_up{oracle=\"" + key(0).hex() + "\"} 0");

      Path _ = publish(network.at, List.of(network.anvil.url()));
      awaitText(node.httpPort(), "/v1/health", "4 of 4 oracles");
      awaitText(
          node.httpPort(),
          "/network.json",
          oracles.getFirst().target().target(),
          node.tlsPin().hex());

      node.followOracles(() -> List.of(OracleEntry.of(old)));
      awaitText(node.httpPort(), "/v1/health", "3 of 4 oracles", old.target(), "Remove the entry");
    }
  }

  @Test
  void aReplacedOracleIsStillAskedButCountsTowardsNoQuorum() throws IOException {
    Address any = key(0);
    Path team =
        publish(
            new Deployment(1, 0, any, "Dollar", "1", any, any, any, any, any, any, Map.of()),
            List.of());
    Map<Address, Bytes32> pins =
        IntStream.range(0, 5).boxed().collect(Collectors.toMap(i -> key(i), pins()::get));
    var described =
        new DescribedOracles(
            Optional.of(team.toString()), team, folder, () -> pins, OracleProbe::dial);
    var current = new Committee(2, List.of(key(1), key(2), key(3), key(4)), pins().subList(1, 5));
    oracles.subList(0, 2).forEach(TestOracle::close);
    try (var clients =
        new OracleClients(new OracleDirectory(described, () -> pins, () -> current))) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> {
            clients.look();
            assertThat(clients.health()).isEqualTo(HealthReading.up("3 of 4 oracles are well"));
          });
      assertThat(clients.channels()).hasSize(5);

      pins.remove(key(1));
      clients.look();
      assertThat(clients.members()).hasSize(3);
      assertThat(clients.seats()).as("a member without a channel still has a seat").isEqualTo(4);
    }
  }

  @Test
  void anotherOraclesAddressFailsTheProbe() {
    HostPort address = HostPort.parse(oracles.getFirst().target().target(), 1);
    await().atMost(TIMEOUT).until(() -> OracleProbe.dial(address, pins().getFirst()));
    assertThat(OracleProbe.dial(address, pins().get(1))).isFalse();
  }
}
