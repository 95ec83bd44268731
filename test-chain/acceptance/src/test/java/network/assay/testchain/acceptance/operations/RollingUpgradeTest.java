package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobState;
import network.assay.testchain.acceptance.MoneyAudit;
import network.assay.testchain.acceptance.NeedsAnvil;
import network.assay.testchain.acceptance.ReleasedNetwork;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetLayout;
import network.assay.testchain.fixtures.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs the first release's contracts and programs, and replaces one process at a time with the
 * current build, in the order of docs/operate/maintenance.md and with jobs in flight.
 */
@Tag("integration")
@Tag("deep")
@NeedsAnvil("It replays the transactions of the first release's deployment.")
class RollingUpgradeTest {
  private static final JsonMapper JSON = JsonMapper.shared();

  /**
   * @param ready what both versions print once they have started
   */
  private record Role(String command, Path config, String ready) {}

  private final Map<Role, Service> running = new LinkedHashMap<>();
  private final List<Bytes32> orders = new ArrayList<>();
  private Release release;
  private Shell shell;

  @Test
  @Timeout(5_400)
  void noJobIsLostWhileEachProcessIsReplaced(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    shell = new Shell(folder);
    release = Release.get(shell, Release.FIRST);
    try (var network = ReleasedNetwork.prepare(folder, Buyer.PROVIDERS);
        Buyer buyer = new Buyer(network.devnet())) {
      try {
        startRelease(network.devnet());
        upgrade(network.devnet(), buyer);
      } finally {
        running.values().parallelStream().forEach(Service::close);
      }
    }
  }

  private void startRelease(Devnet devnet) throws Exception {
    Buyer.useLongWindows(devnet);
    removeLaterKeys(devnet.layout().agentConfig(Buyer.PROVIDER), "appealBudget");
    removeLaterKeys(devnet.layout().coordinatorConfig(), "gasAllowance", "apiKeys");
    for (int i = 0; i < devnet.oracleCount(); i++) {
      removeLaterKeys(devnet.layout().oracleConfig(i), "telemetry");
    }
    for (Role role : roles(devnet)) {
      running.put(
          role, Service.start(shell, release.assay(role.command()), role.config(), "release.log"));
    }
    for (var service : running.entrySet()) {
      service.getValue().awaitOutput(service.getKey().ready());
    }
  }

  /** The current build writes the files, and the release refuses a key that it does not know. */
  private static void removeLaterKeys(Path config, String... keys) {
    JSON.writeValue(config, ((ObjectNode) JSON.readTree(config)).without(List.of(keys)));
  }

  /** In the order of their upgrade. */
  private static List<Role> roles(Devnet devnet) {
    DevnetLayout layout = devnet.layout();
    List<Role> roles = new ArrayList<>();
    for (int i = 0; i < devnet.oracleCount(); i++) {
      roles.add(new Role("oracle", layout.oracleConfig(i), "TLS pin"));
    }
    roles.add(new Role("agent", layout.agentConfig(Buyer.PROVIDER), "is up"));
    roles.add(new Role("coordinator", layout.coordinatorConfig(), "gRPC port"));
    return roles;
  }

  private void upgrade(Devnet devnet, Buyer buyer) throws Exception {
    buyer.awaitOffer();
    MoneyAudit audit = new MoneyAudit(devnet);
    Stakes stakes = Stakes.read(devnet);
    JsonNode before = buyWithOldCommandLine(devnet);

    for (Role role : roles(devnet)) {
      replace(role, buyer);
    }

    awaitResults(buyer, orders);
    isUnchanged(devnet, buyer, before);
    JsonNode after = buyWithOldCommandLine(devnet);
    verify(devnet, release.assay("verify"), after);
    verify(devnet, TestJvm.assay("verify"), before);
    assertThat(audit.verify())
        .hasSize(orders.size() + 2)
        .allSatisfy(job -> assertThat(job.paid).isEqualTo(Buyer.PRICE));
    assertThat(Stakes.read(devnet)).isEqualTo(stakes);
    for (Service service : running.values()) {
      service.requireAlive();
    }
  }

  /**
   * The second job has just begun when the process stops, and the first is further on. While the
   * second oracle is replaced, neither version has a quorum alone.
   */
  private void replace(Role role, Buyer buyer) throws Exception {
    System.out.println("Replacing " + role.config());
    List<Bytes32> inFlight = List.of(buyer.startJob(), buyer.startJob());
    assertThat(buyer.state(inFlight.getLast())).isEqualTo(JobState.RUNNING);
    running.get(role).stop();
    var assay = TestJvm.assay(role.command());
    running.put(role, Service.start(shell, assay, role.config(), "current.log"));
    running.get(role).awaitOutput(role.ready());
    awaitResults(buyer, inFlight);
    orders.addAll(inFlight);
  }

  private static void awaitResults(Buyer buyer, List<Bytes32> jobs) throws Exception {
    for (Bytes32 order : jobs) {
      buyer.awaitResult(order);
    }
  }

  private JsonNode buyWithOldCommandLine(Devnet devnet) throws Exception {
    Path text = Files.writeString(shell.folder().resolve("text.txt"), "One.\n\nTwo.\n");
    var options = List.of("--text", text, "--max-price", "1", "--out", shell.folder(), "--json");
    JsonNode summary = JSON.readTree(shell.asConsumerOf(devnet).run(release.assay("run"), options));
    assertThat(summary.path("verdict").asString()).isEqualTo("OK");
    assertThat(Path.of(summary.required("result").asString())).isNotEmptyFile();
    return summary;
  }

  /** The new coordinator serves a result from before the upgrade to both clients. */
  private void isUnchanged(Devnet devnet, Buyer buyer, JsonNode summary) throws Exception {
    String order = summary.required("orderHash").asString();
    Path again = shell.folder().resolve("again.json");
    shell.asConsumerOf(devnet).run(release.assay("job"), "result", order, "--out", again);
    assertThat(JSON.readTree(again))
        .isEqualTo(JSON.readTree(Path.of(summary.required("result").asString())));
    assertThat(buyer.client().result(order).orElseThrow().embeddings()).hasSize(2);
  }

  private void verify(Devnet devnet, List<?> verify, JsonNode summary) throws Exception {
    var chain =
        List.of("--deployment", devnet.layout().deployment(), "--rpc", devnet.chain().rpc());
    assertThat(shell.run(verify, summary.required("receipt").asString(), chain))
        .contains("ACCEPTED");
  }
}
