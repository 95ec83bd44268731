package network.assay.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.app.job.AnvilMarket;
import network.assay.agent.app.link.Endpoint;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.AgentEndpoint;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts from the files that {@code init} writes. The probe is a stand-in, so nothing is dialled.
 */
@Tag("integration")
class NetworkAddressesTest {
  private static final Bytes32 PIN = Keccak.hashUtf8("pin");
  private static final Endpoint OLD = new Endpoint("127.0.0.1", 1_001);
  private static final Endpoint NEW = new Endpoint("127.0.0.1", 2_001);
  private static AnvilMarket market;
  private static List<Address> members;

  @TempDir Path folder;
  private List<Endpoint> answering = List.of(OLD);

  @BeforeAll
  static void deploy(@TempDir Path chain) throws IOException {
    market = AnvilMarket.withTestOracles(chain);
    try (var rpc =
        RpcEndpoints.open(RpcConfig.of(List.of(market.url()), market.deployment().chainId()))) {
      members = new AssayContracts(rpc, market.deployment()).committee().committee(1).keys();
    }
  }

  @AfterAll
  static void stop() {
    market.close();
  }

  private Path publish(Endpoint at) throws IOException {
    var oracles =
        members.stream().map(key -> new NetworkDescription.Oracle(key, at.toString())).toList();
    var description =
        NetworkDescription.of(market.deployment(), List.of(market.url()), oracles, Optional.empty())
            .withAgentEndpoint(new AgentEndpoint(at.toString(), PIN));
    return Files.write(folder.resolve("published.json"), description.toJson());
  }

  private AgentSettings init(Map<String, String> environment) throws IOException {
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said, true);
    int code =
        AgentCommand.execute(
            out, out, "agent", "init", "--folder=" + folder, "--network=" + publish(OLD));
    assertThat(code).as("%s", said).isZero();
    Files.createDirectories(folder.resolve("data"));
    return AgentSettings.read(folder.resolve("agent.json"), environment);
  }

  private NetworkAddresses start(AgentSettings settings) {
    return new NetworkAddresses(
        settings,
        () -> Map.of(members.getFirst(), PIN),
        (at, _) -> answering.contains(Endpoint.parse(at.toString())));
  }

  private static void assertUses(NetworkAddresses addresses, AgentSettings settings, Endpoint at) {
    addresses.refresh();
    assertThat(addresses.oraclesWith(settings.oracleEndpoints()))
        .containsEntry(members.getFirst(), at);
    assertThat(addresses.coordinator()).isEqualTo(at);
  }

  @Test
  void aMoveNeedsNoEditAndSurvivesARestartWithoutTheDescription() throws IOException {
    AgentSettings settings = init(Map.of());
    NetworkAddresses addresses = start(settings);
    Path published = publish(NEW);
    answering = List.of(OLD, NEW);
    assertUses(addresses, settings, OLD);

    answering = List.of(NEW);
    assertUses(addresses, settings, NEW);

    Files.delete(published);
    assertUses(start(settings), settings, NEW);
  }

  @Test
  void anOverrideWinsAndIsNamedOnceItIsStale() throws IOException {
    AgentSettings settings =
        init(
            Map.of(
                "ASSAY_AGENT_COORDINATOR__ADDRESS", OLD.toString(),
                "ASSAY_AGENT_ORACLES",
                    Json.write(
                        List.of(new AgentSettings.OracleAt(members.getFirst(), OLD.toString())))));
    NetworkAddresses addresses = start(settings);
    publish(NEW);
    assertUses(addresses, settings, OLD);
    assertThat(addresses.health().isUp()).as("a private route").isTrue();

    answering = List.of(NEW);

    assertUses(addresses, settings, OLD);
    assertThat(addresses.health().isUp()).isFalse();
    assertThat(addresses.health().reason())
        .contains("coordinator.address", members.getFirst().toString());
    assertThat(AddressOverride.check(settings, settings.network().orElseThrow())).hasSize(2);
  }
}
