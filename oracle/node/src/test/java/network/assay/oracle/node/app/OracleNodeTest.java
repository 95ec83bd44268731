package network.assay.oracle.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.spring.ServiceStartException;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.preflight.Preflight;
import network.assay.oracle.node.store.Jdbc;
import network.assay.oracle.node.store.SharedStore;
import network.assay.oracle.node.testing.TestPostgres;
import network.assay.oracle.node.testing.WholeCommittee;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ports, probes and shutdown of one node whose peers are down. */
@Tag("integration")
class OracleNodeTest {
  private static final String LIVENESS = "/actuator/health/liveness";
  private static final String READINESS = "/actuator/health/readiness";
  private static final String PROMETHEUS = "/actuator/prometheus";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private static WholeCommittee committee;

  @BeforeAll
  static void deploy(@TempDir Path folder) throws Exception {
    committee = new WholeCommittee(folder, _ -> Map.of("api", Map.of("listen", "127.0.0.1:0")));
  }

  @AfterAll
  static void stop() {
    committee.close();
    HTTP.close();
  }

  private static HttpRequest request(int port, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
  }

  /** The status and the body; empty while nothing listens. */
  private static String get(int port, String path) {
    try {
      var response = HTTP.send(request(port, path), HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    } catch (IOException _) {
      return "";
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void isReadyWithoutPeersAndNotLiveOnceItsEventLoopHalts() {
    try (OracleNode node = OracleNode.start(committee.read(0))) {
      int port = node.healthPort();
      Await.until("ready", () -> get(port, READINESS).startsWith("200"));
      assertThat(get(port, LIVENESS)).isEqualTo("200 {\"status\":\"UP\"}");
      assertThat(get(port, "/health")).startsWith("503 {\n  \"health\" : \"DOWN\"").endsWith("}\n");
      for (String path : List.of(PROMETHEUS, "/metrics")) {
        assertThat(get(port, path))
            .contains("assay_oracle_jobs_decided_total 0.0", "jvm_memory_used_bytes");
      }
      assertThat(get(port, "/actuator/env")).startsWith("404").contains("NO_SUCH_PAGE");
      assertThat(get(port, "/operator/evidence/1")).startsWith("401").contains("WRONG_TOKEN");
      Await.until(
          "the scheduled account check",
          () -> get(port, "/operator/status").contains("balanceWei"));

      int api = node.apiPort().orElseThrow();
      assertThat(get(api, "/v1/committees/current")).startsWith("200");
      for (String path : List.of(LIVENESS, PROMETHEUS, "/v1/.." + PROMETHEUS, "/metrics")) {
        assertThat(get(api, path)).as(path).startsWith("404");
      }

      boolean _ =
          node.engine()
              .inside()
              .loop()
              .offer(turn -> Jdbc.sql(turn.tx(), "DELETE FROM missing").update());
      Await.until("not live", () -> get(port, LIVENESS).startsWith("503"));
      assertThat(get(port, READINESS)).startsWith("503");
    }
  }

  @Test
  void theManagementPortServesOnlyProbesAndMetrics() {
    Map<String, String> variables = Map.of("ASSAY_ORACLE_MANAGEMENT_LISTEN", "127.0.0.1:0");
    try (OracleNode node = OracleNode.start(OracleConfig.read(committee.file(1), variables))) {
      int port = node.managementPort();
      Await.until("ready", () -> get(port, READINESS).startsWith("200"));
      assertThat(get(port, LIVENESS)).startsWith("200");
      assertThat(get(port, PROMETHEUS)).contains("assay_oracle_health");
      for (String path : List.of("/operator/status", "/health", "/v1/reports", "/actuator/env")) {
        assertThat(get(port, path)).as(path).startsWith("404");
      }
      assertThat(get(node.healthPort(), "/metrics")).contains("assay_oracle_health");
      assertThat(WholeCommittee.run("oracle", "reload", "--config", committee.file(1).toString()))
          .contains("3 peers")
          .endsWith("exit 0");
    }
  }

  @Test
  void aPortInUseIsNamedAndLeavesTheStoreFree() throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var variables = Map.of("ASSAY_ORACLE_HEALTH_LISTEN", "127.0.0.1:" + taken.getLocalPort());
      OracleConfig config = OracleConfig.read(committee.file(2), variables);
      assertThatThrownBy(() -> OracleNode.start(config))
          .isInstanceOf(ServiceStartException.class)
          .hasMessageContaining("" + taken.getLocalPort());
    }
    OracleNode.start(committee.read(2)).close();
  }

  @Test
  void aStandbyIsLiveAndBecomesReadyWhenItTakesOver() throws Exception {
    int port = LoopbackPorts.reserve();
    Files.writeString(committee.home(3).resolve("password"), "none");
    try (TestPostgres postgres = TestPostgres.start()) {
      var pair =
          Map.of(
              "databaseUrl",
              postgres.url(),
              "user",
              "postgres",
              "passwordFile",
              "password",
              "takeoverMs",
              600_000);
      OracleConfig config =
          OracleConfig.read(
              committee.file(3),
              Map.of(
                  "ASSAY_ORACLE_PAIR",
                  Json.write(pair),
                  "ASSAY_ORACLE_HEALTH_LISTEN",
                  "127.0.0.1:" + port));
      CompletableFuture<OracleNode> standby;
      try (SharedStore active = SharedStore.connect(postgres.access(600_000))) {
        assertThat(active.take("the first")).isTrue();
        standby = CompletableFuture.supplyAsync(() -> OracleNode.start(config));
        Await.until("live", () -> get(port, LIVENESS).startsWith("200"));
        assertThat(get(port, READINESS)).startsWith("503");
        assertThat(get(port, PROMETHEUS)).startsWith("200");
        for (String path : List.of("/health", "/metrics", "/operator/status")) {
          assertThat(get(port, path))
              .startsWith("503")
              .contains("\"health\" : \"PASSIVE\"", "the first");
        }
      }
      try (OracleNode _ = standby.get(3, TimeUnit.MINUTES)) {
        Await.until("ready", () -> get(port, READINESS).startsWith("200"));
        assertThat(get(port, "/metrics")).contains("{component=\"peers\"} 1.0");
        assertThat(get(port, "/health")).doesNotContain("No connection to oracle");
        assertThat(Preflight.beforeStart(config, false))
            .anyMatch(finding -> finding.found().equals("up to date with the chain"));
      }
    }
  }
}
