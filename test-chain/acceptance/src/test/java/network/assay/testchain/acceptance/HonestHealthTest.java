package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import network.assay.agent.app.AgentNode;
import network.assay.agent.app.AgentSettings;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Given a network whose roles all say that they are well, when one of them really is down, then
 * whoever depends on it soon says so and names it; and says that he is well again when it is back.
 */
@Tag("integration")
@Tag("deep") // RestartedRolesTest is the short version.
class HonestHealthTest {
  private static final BigInteger PRICE = BigInteger.valueOf(50_000);
  private static final int SOON_S = 60;
  private static final int RESTART_S = 90;

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  @Timeout(1_200)
  void healthIsNotGreenWhileARoleIsDown(@TempDir Path folder) throws Exception {
    ProviderSetup provider = ProviderSetup.honest("one", "cpu/one", PRICE, 2);
    try (http;
        Devnet devnet = Devnet.prepare(StoryChain.kind(), folder, List.of(provider), progress);
        SeparateRoles roles = new SeparateRoles(devnet);
        AgentNode agent =
            AgentNode.start(AgentSettings.load(devnet.layout().agentConfig("one"), Map.of()))) {
      URI coordinator = devnet.coordinatorUrl().resolve("/v1/health");
      List<OracleNode> oracles = roles.oracles();
      URI ofAgent = URI.create("http://127.0.0.1:" + agent.healthPort() + "/health");
      URI ofOracle = URI.create("http://127.0.0.1:" + oracles.getLast().healthPort() + "/health");
      List<URI> all = List.of(coordinator, ofAgent, ofOracle);
      until("all are well", RESTART_S, () -> all.stream().allMatch(this::isUp));

      progress.say("all are well; the coordinator's database dies");
      until("health names the database", SOON_S, () -> seesOutage(devnet, coordinator));
      until("the coordinator is well again", RESTART_S, () -> isUp(coordinator));

      progress.say("the coordinator dies");
      roles.coordinator().kill();
      says(ofAgent, "coordinator");
      roles.coordinator().restart();
      // Its agents may find it before its consumers can.
      until("both are well again", RESTART_S, () -> isUp(coordinator) && isUp(ofAgent));
      isForSale(devnet);

      progress.say("two of four oracles die");
      oracles.get(0).close();
      oracles.get(1).close();
      says(ofOracle, "connected: expected 2, got 1");
      says(coordinator, "no job is settled");

      progress.say("the chain dies");
      devnet.chain().close();
      says(ofAgent, "gave no answer");
      says(ofOracle, "gave no answer");
      says(coordinator, "gave no answer");
    }
  }

  /** A restarted coordinator's agents are asked for nothing: they come by themselves. */
  private static void isForSale(Devnet devnet) throws Exception {
    try (ConsumerClient consumer = devnet.consumerClient()) {
      JobRequest request =
          JobRequest.embeddings(
              "A passage.".getBytes(UTF_8), ModelRegistry.MINI_LM_FP32.modelHash(), PRICE);
      until("the offer", SOON_S, () -> consumer.quote(request).price().equals(PRICE));
    }
  }

  /** The coordinator restarts its database, sometimes between two of its health checks. */
  private boolean seesOutage(Devnet devnet, URI coordinator) throws IOException {
    killDatabase(devnet);
    try {
      Steps.polling("the outage")
          .atMost(Duration.ofSeconds(30))
          .until(
              () -> body(coordinator), health -> !isUp(health) && health.contains("the database "));
      return true;
    } catch (ConditionTimeoutException missed) {
      return false;
    }
  }

  private static void killDatabase(Devnet devnet) throws IOException {
    Path file = devnet.layout().coordinator().resolve("postgres/data/postmaster.pid");
    long pid = Long.parseLong(Files.readAllLines(file).getFirst().strip());
    assertThat(ProcessHandle.of(pid).orElseThrow().destroyForcibly()).isTrue();
  }

  private void says(URI health, String reason) throws Exception {
    until(
        health + " is not green, for \"" + reason + "\"",
        SOON_S,
        () -> {
          // One response: a short outage can end between two requests.
          String body = body(health);
          return !isUp(body) && body.contains(reason);
        });
  }

  /** By its own word; who does not answer is not up. */
  private boolean isUp(URI health) {
    return isUp(body(health));
  }

  private static boolean isUp(String body) {
    return body.replace(" ", "").contains("\"UP\"")
        && !body.contains("\"DOWN\"")
        && !body.contains("\"DEGRADED\"");
  }

  private String body(URI health) {
    HttpRequest request = HttpRequest.newBuilder(health).timeout(Duration.ofSeconds(5)).build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    } catch (IOException e) {
      return "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    }
  }
}
