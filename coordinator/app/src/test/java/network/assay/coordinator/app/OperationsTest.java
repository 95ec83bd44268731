package network.assay.coordinator.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.app.postgres.PostgresServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import tools.jackson.databind.JsonNode;

/** Probes, metrics and shutdown of coordinators on an external database. */
@Tag("integration")
class OperationsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String CHAT = "/v1/chat/completions";
  private static final Pattern METRIC = Pattern.compile("(assay_coordinator|http_server|jvm)_\\w+");

  @TempDir static Path folder;
  private static TestNetwork network;
  private static PostgresServer postgres;
  private static HttpClient client;

  @BeforeAll
  static void start() throws Exception {
    network = new TestNetwork(folder);
    network.register(TestNetwork.key("device 3"));
    network.register(TestNetwork.key("device 4"));
    postgres = PostgresServer.start(folder.resolve("database"));
    client = HttpClient.newHttpClient();
  }

  @AfterAll
  static void stop() {
    client.close();
    postgres.close();
    network.close();
  }

  private static TestConfig config() {
    return new TestConfig(network.anvil.url(), folder.resolve("coordinator"))
        .withDatabase(postgres.jdbcUrl(), folder.resolve("database/password"));
  }

  private static CoordinatorNode start(TestConfig config) {
    return CoordinatorNode.start(config.build(), network.at, TestNetwork.COORDINATOR);
  }

  private static HttpResponse<String> get(int port, String path) throws Exception {
    return client.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Opens a job that no agent runs, and returns its order hash. */
  private static String openJob(CoordinatorNode node, Http http, int number) throws Exception {
    Secp256k1.PrivateKey device = TestNetwork.key("device " + number);
    try (TestAgent agent =
        new TestAgent(node.grpcPort(), node.tlsPin(), network.at.marketDomain(), device)) {
      agent.putOffer(network.offer(device, TestNetwork.DOLLAR), TestNetwork.MODEL.hex());
    }
    String order =
        http.post("/v1/jobs", network.body(network.order(TestNetwork.DOLLAR, number, 600)))
            .text("orderHash");
    JsonNode _ = http.awaitState(order, "ASSIGNED");
    return order;
  }

  @Test
  void theManagementPortServesProbesAndEveryMetricOfTheDashboardAndAlerts() throws Exception {
    try (CoordinatorNode node = start(config().with("MANAGEMENT_LISTEN", "127.0.0.1:0"));
        Http http = new Http(node.httpPort())) {
      int port = node.managementPort();
      String _ = openJob(node, http, 1);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(get(port, "/actuator/prometheus").body())
                  .containsPattern("assay_coordinator_jobs_open\\{state=\"ASSIGNED\"} [123].0")
                  .containsPattern("assay_coordinator_gas_balance_eth [1-9]")
                  .contains("assay_coordinator_leader 1.0", "assay_coordinator_outbox_pending 0.0")
                  .contains("assay_coordinator_component_health{component=\"committee\"} 1.0")
                  .contains("assay_coordinator_oracle_up{", "{component=\"disk\"}")
                  .contains("uri=\"/v1/jobs/{id}\"")
                  .doesNotContainPattern("assay_coordinator_.* NaN"));

      assertThat(metricNames(get(port, "/actuator/prometheus").body())).containsAll(namesInUse());
      assertThat(get(port, "/actuator/health/liveness").statusCode()).isEqualTo(200);
      assertThat(get(port, "/actuator/health/readiness").body()).isEqualTo("{\"status\":\"UP\"}");
      assertThat(get(port, "/actuator/env").statusCode()).isEqualTo(404);
      assertThat(get(port, "/v1/network").statusCode()).isEqualTo(404);
      assertThat(get(node.httpPort(), "/actuator/prometheus").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void aPauseShowsInHealthMetricsPagesAndRefusalsButKeepsReadiness() throws Exception {
    try (CoordinatorNode node = start(config().with("MANAGEMENT_LISTEN", "127.0.0.1:0"));
        Http http = new Http(node.httpPort())) {
      int port = node.managementPort();
      awaitPauseHealth(http, "UP");
      assertThat(get(node.httpPort(), "/market").body())
          .contains("in the timelock")
          .doesNotContain("paused until");

      governMarket(JobMarketAbi.pauseNewJobs().data());
      long endS = Pauses.read(network.contracts).endS();
      String notice = "New jobs are paused until " + Instant.ofEpochSecond(endS);
      try {
        awaitPauseHealth(http, "DEGRADED: " + notice);
        assertThat(get(port, "/actuator/health/readiness").statusCode()).isEqualTo(200);
        assertThat(get(port, "/actuator/prometheus").body())
            .contains("assay_coordinator_paused_until_seconds " + (double) endS);
        assertThat(get(node.httpPort(), "/market").body()).contains(notice);
        assertThat(
                http.post("/v1/jobs", network.body(network.order(TestNetwork.DOLLAR, 9, 600)))
                    .json())
            .asString()
            .contains("NEW_JOBS_PAUSED", notice);
      } finally {
        governMarket(JobMarketAbi.resumeNewJobs().data());
      }
      awaitPauseHealth(http, "UP");
    }
  }

  private static void governMarket(String data) {
    network.anvil.as(network.at.place("AccessManager"), network.at.market(), data);
  }

  private static void awaitPauseHealth(Http http, String start) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(http.get("/v1/health").json().findValue("pause").asString())
                .startsWith(start));
  }

  private static Set<String> namesInUse() throws IOException {
    Path docs = Path.of("../../docs");
    Set<String> names =
        metricNames(
            Files.readString(docs.resolve("monitoring/coordinator-alerts.yml"))
                + Files.readString(docs.resolve("monitoring/coordinator-dashboard.json"))
                + Files.readString(docs.resolve("reference/coordinator-api.md"))
                + Files.readString(docs.resolve("operate/coordinator.md")));
    // This network lists no model. ModelSalesTest checks these names.
    names.removeIf(name -> name.startsWith("assay_coordinator_model_"));
    assertThat(names).hasSizeGreaterThan(15);
    return names;
  }

  private static Set<String> metricNames(String text) {
    return METRIC
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(HashSet::new));
  }

  @Test
  void byDefaultThePublicPortServesProbesAndNoMetrics() throws Exception {
    try (CoordinatorNode node = start(config())) {
      int port = node.httpPort();
      await()
          .atMost(TIMEOUT)
          .until(() -> get(port, "/actuator/health/readiness").statusCode() == 200);
      assertThat(get(port, "/actuator/health/liveness").statusCode()).isEqualTo(200);
      assertThat(get(port, "/actuator/prometheus").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void aStreamSendsARetrysLogFromItsFirstLine() throws Exception {
    try (CoordinatorNode node = start(config());
        Http http = new Http(node.httpPort())) {
      String order = openJob(node, http, 4);
      BlockingQueue<String> stream = http.lines("/v1/jobs/" + order + "/stream");
      long first = JobIds.of(Bytes32.fromHex(order), 1);
      long retry = JobIds.of(Bytes32.fromHex(order), 2);
      String log =
          "INSERT INTO job_logs(job_id, seq, at_ms, kind, text) VALUES (%d, 0, 0, 'stdout', '%s') RETURNING text";
      var _ = query(log.formatted(first, "first try"));
      await().atMost(TIMEOUT).until(() -> stream.contains("id:0"));

      var _ =
          query(
              "INSERT INTO attempts(job_id, order_hash, attempt, chain_state) SELECT %d, order_hash, 2, 0 FROM attempts WHERE job_id=%d RETURNING ''"
                  .formatted(retry, first));
      var _ = query(log.formatted(retry, "second try"));

      await().atMost(TIMEOUT).until(() -> stream.contains("id:" + (1L << 32)));
      assertThat(stream).anyMatch(line -> line.contains("second try"));
    }
  }

  @Test
  void shutdownFinishesARequestEndsStreamsAndReleasesTheLeases() throws Exception {
    try (CoordinatorNode node = start(config());
        Http http = new Http(node.httpPort());
        Socket slow = new Socket(InetAddress.getLoopbackAddress(), node.httpPort())) {
      BlockingQueue<String> stream = http.lines("/v1/jobs/" + openJob(node, http, 2) + "/stream");
      await().atMost(TIMEOUT).until(() -> !stream.isEmpty());
      String body = "{\"address\": \"" + TestNetwork.key("late").address().hex() + "\"}";
      String head =
          "POST /v1/faucet HTTP/1.1\r\nHost: test\r\nContent-Type: application/json\r\n"
              + "Expect: 100-continue\r\nContent-Length: "
              + body.length()
              + "\r\n\r\n";
      slow.getOutputStream().write(head.getBytes(UTF_8));
      var response = new BufferedReader(new InputStreamReader(slow.getInputStream(), UTF_8));
      assertThat(response.readLine()).startsWith("HTTP/1.1 100");
      assertThat(heldLeases()).contains("keeper", "sender", "follower");

      int port = node.httpPort();
      CompletableFuture<Void> closed = CompletableFuture.runAsync(node::close);
      await().atMost(TIMEOUT).until(() -> refusesConnections(port));
      slow.getOutputStream().write(body.getBytes(UTF_8));

      assertThat(response.lines().filter(line -> line.startsWith("HTTP/")).findFirst())
          .as("the faucet's transactions are sent and mined during the shutdown")
          .contains("HTTP/1.1 200 ");
      closed.join();
      assertThat(heldLeases()).isEmpty();
    }
  }

  @Test
  void aloneItDrainsWithItsDutiesAndRefusesOnlyNewAnswers() throws Exception {
    try (CoordinatorNode node = start(config());
        Http http = new Http(node.httpPort());
        HeldAnswer answer = new HeldAnswer(node.httpPort())) {
      Future<?> drain = drain(node);
      HttpRequest another =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + CHAT))
              .POST(HttpRequest.BodyPublishers.ofString("{}"))
              .build();
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(client.send(another, HttpResponse.BodyHandlers.ofString()).body())
                  .contains("OVERLOADED", "is stopping"));

      assertThat(get(node.httpPort(), "/actuator/health/readiness").statusCode()).isEqualTo(503);
      assertThat(http.get("/v1/network").status()).isEqualTo(200);
      assertThat(refusesConnections(node.grpcPort())).isFalse();
      assertThat(heldLeases()).contains("keeper", "sender", "follower");
      assertThat(drain).isNotDone();
      assertThat(answer.finish()).startsWith("HTTP/1.1 4");
      assertThat(drain).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void aSuccessorGetsTheDutiesAndNewConnectionsWhileAnAnswerRuns() throws Exception {
    CoordinatorNode node = start(config());
    try (Http http = new Http(node.httpPort());
        node;
        CoordinatorNode _ = start(config().with("DATA_FOLDER", folder.resolve("successor")))) {
      BlockingQueue<String> stream = http.lines("/v1/jobs/" + openJob(node, http, 3) + "/stream");
      await().atMost(TIMEOUT).until(() -> !stream.isEmpty());
      int port = node.httpPort();
      List<String> first = keeper();
      assertThat(get(port, "/v1/network").statusCode()).isEqualTo(200);
      try (HeldAnswer answer = new HeldAnswer(port)) {
        Future<?> drain = drain(node);
        await()
            .atMost(TIMEOUT)
            .until(() -> refusesConnections(port) && refusesConnections(node.grpcPort()));

        assertThat(get(port, "/v1/network").headers().firstValue("Connection"))
            .as("a connection that was kept alive serves one more request")
            .contains("close");
        await().atMost(TIMEOUT).until(() -> !keeper().equals(first));
        assertThat(drain).isNotDone();
        assertThat(answer.finish()).startsWith("HTTP/1.1 4");
        assertThat(drain).as("with an open event stream").succeedsWithin(TIMEOUT);
      }
    }
  }

  @Test
  void itTakesItsAgentsBackIfItsSuccessorStopsToo() throws Exception {
    try (CoordinatorNode node = start(config());
        HeldAnswer answer = new HeldAnswer(node.httpPort())) {
      Future<?> drain;
      try (CoordinatorNode _ = start(config().with("DATA_FOLDER", folder.resolve("successor")))) {
        drain = drain(node);
        await().atMost(TIMEOUT).until(() -> refusesConnections(node.grpcPort()));
      }

      await().atMost(TIMEOUT).until(() -> !refusesConnections(node.grpcPort()));
      await().atMost(TIMEOUT).until(() -> heldLeases().contains("keeper"));
      assertThat(answer.finish()).startsWith("HTTP/1.1 4");
      assertThat(drain).succeedsWithin(TIMEOUT);
    }
  }

  private static Future<?> drain(CoordinatorNode node) {
    var drain =
        new FutureTask<>(() -> {
          node.drain(Duration.ofMinutes(15));
          return true;
        });
    Thread.startVirtualThread(drain);
    return drain;
  }

  /** A request for an answer, which runs until the test sends its body. */
  private static final class HeldAnswer implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader response;

    HeldAnswer(int port) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      response = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      String head =
          "POST %s HTTP/1.1\r\nHost: test\r\nContent-Type: application/json\r\n".formatted(CHAT)
              + "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(UTF_8));
      assertThat(response.readLine()).startsWith("HTTP/1.1 100");
    }

    /** Returns the status line. */
    String finish() throws IOException {
      socket.getOutputStream().write("{}".getBytes(UTF_8));
      return response.lines().filter(line -> line.startsWith("HTTP/")).findFirst().orElseThrow();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  private static boolean refusesConnections(int port) {
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  private static List<String> heldLeases() {
    return query("SELECT name FROM leases WHERE expires_at > now()");
  }

  private static List<String> keeper() {
    return query("SELECT holder FROM leases WHERE name = 'keeper'");
  }

  private static List<String> query(String sql) {
    return JdbcClient.create(
            new DriverManagerDataSource(postgres.jdbcUrl(), postgres.user(), postgres.password()))
        .sql(sql)
        .query((row, _) -> row.getString(1))
        .list();
  }
}
