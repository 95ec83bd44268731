package network.assay.oracle.node;

import static network.assay.testchain.fixtures.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.wire.AckCertificate;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.testing.AnvilJobs;
import network.assay.oracle.node.testing.OracleProcess;
import network.assay.oracle.node.testing.TestAgent;
import network.assay.oracle.node.testing.TestJob;
import network.assay.oracle.replay.OnnxModelRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four oracles, each a process, over the real contracts; one after the other is killed as by {@code
 * kill -9}, at random moments, while jobs go through.
 */
@Tag("deep")
class KilledOraclesTest {
  private static final List<Integer> ALL = List.of(0, 1, 2, 3);
  private static final int KILLS = Integer.getInteger("oracles.kills", scaled(100, 5));

  /**
   * The test's device opens nothing until a killed oracle is back. The development market would
   * give it only a minute, which is half of its liability window, and then find it guilty.
   */
  private static final MarketParams MARKET =
      MarketParams.development().liableFor(MarketParams.testnet().liabilityWindowS());

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final List<Integer> peerPorts = new ArrayList<>();
  private final List<Integer> ingressPorts = new ArrayList<>();
  private final List<Integer> healthPorts = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<OracleProcess> oracles = new ArrayList<>();

  private Path home(int oracle) {
    return folder.resolve("oracle-" + oracle);
  }

  private String config(int oracle, List<Address> keys, AnvilProcess anvil) {
    List<Map<String, String>> peers =
        ALL.stream()
            .filter(i -> i != oracle)
            .map(i ->
                Map.of("oracle", keys.get(i).hex(), "address", "127.0.0.1:" + peerPorts.get(i)))
            .toList();
    return Json.write(
        Map.ofEntries(
            Map.entry("dataFolder", "data"),
            Map.entry("oracleKeyFile", "oracle.key"),
            Map.entry("tlsFile", "tls.pem"),
            Map.entry("rpcUrls", List.of(anvil.url().toString())),
            Map.entry("deploymentFile", "../deployment.json"),
            Map.entry("ingressListen", "127.0.0.1:" + ingressPorts.get(oracle)),
            Map.entry("peerListen", "127.0.0.1:" + peerPorts.get(oracle)),
            Map.entry("healthListen", "127.0.0.1:" + healthPorts.get(oracle)),
            Map.entry("peers", peers),
            Map.entry("openTimeoutMs", 120_000),
            Map.entry("confirmationsBlocks", 1)));
  }

  /** Asks until it is answered: whoever was killed is back soon. */
  static <T> T patiently(String what, Callable<Optional<T>> ask) throws Exception {
    return Await.polling(what, 50)
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(ask, Optional::isPresent)
        .orElseThrow();
  }

  /** Empty until its health page says that it does its part. */
  private Optional<Boolean> onDuty(int oracle) throws InterruptedException {
    URI page = URI.create("http://127.0.0.1:" + healthPorts.get(oracle) + "/health");
    try {
      HttpResponse<String> said =
          http.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
      return Optional.of(true).filter(_ -> said.body().contains("\"health\" : \"UP\""));
    } catch (IOException notYet) {
      return Optional.empty();
    }
  }

  @Test
  void noVerdictIsLostAndNothingIsSignedTwice() throws Exception {
    long seed = System.nanoTime();
    System.out.println("killed oracles: " + KILLS + " kills, seed " + seed);
    List<Address> keys = new ArrayList<>();
    List<Bytes32> pins = new ArrayList<>();
    for (int oracle : ALL) {
      PrintWriter out = new PrintWriter(new StringWriter());
      assertThat(
              OracleCommand.execute(
                  out, out, "oracle", "init", "--folder", home(oracle).toString()))
          .isZero();
      keys.add(KeyFiles.load(home(oracle).resolve("oracle.key"), Optional.empty()).address());
      pins.add(NodeCertificate.load(home(oracle).resolve("tls.pem")).pin());
      peerPorts.add(LoopbackPorts.reserve());
      ingressPorts.add(LoopbackPorts.reserve());
      healthPorts.add(LoopbackPorts.reserve());
    }
    try (AnvilProcess anvil = AnvilProcess.start("--block-time", "1");
        AnvilJobs jobs =
            new AnvilJobs(anvil, folder, keys, pins, MARKET, CourtParams.development());
        TestAgent agent = new TestAgent(ingressPorts, pins);
        OnnxModelRunner models = new OnnxModelRunner();
        ExecutorService killer = Executors.newSingleThreadExecutor()) {
      keys.forEach(anvil::fund);
      for (int oracle : ALL) {
        Path config = home(oracle).resolve("oracle.json");
        Files.writeString(config, config(oracle, keys, anvil));
        oracles.add(
            new OracleProcess(config, folder.resolve("oracle-" + oracle + ".log"), Map.of()));
      }
      for (int oracle : ALL) {
        patiently("up", () -> onDuty(oracle));
      }
      Future<List<Long>> away = killer.submit(() -> kill(new Random(seed)));
      int number = 0;
      while (!away.isDone()) {
        number++;
        settle(jobs, agent, jobs.running(number, models), ALL);
      }
      long[] sorted = away.get().stream().mapToLong(Long::longValue).sorted().toArray();
      System.out.printf(
          "killed oracles: %d jobs settled; back in duty after %d ms at most, %d ms in the middle%n",
          number, sorted[sorted.length - 1], sorted[sorted.length / 2]);
    } finally {
      oracles.forEach(OracleProcess::close);
    }
    nothingIsSignedTwice();
  }

  /** Returns how long each was away, in ms. The next one dies only when the last is back. */
  private List<Long> kill(Random random) throws Exception {
    List<Long> away = new ArrayList<>();
    while (away.size() < KILLS) {
      Thread.sleep(random.nextInt(2_000));
      int victim = random.nextInt(ALL.size());
      oracles.get(victim).killAndStart();
      long began = System.nanoTime();
      patiently(
          "oracle " + victim + " back",
          () -> {
            oracles.get(victim).requireAlive();
            return onDuty(victim);
          });
      away.add((System.nanoTime() - began) / 1_000_000);
    }
    return away;
  }

  /** What a device does, again and again until everybody has answered. */
  static void settle(AnvilJobs jobs, TestAgent agent, TestJob job, List<Integer> oracles)
      throws Exception {
    AckCertificate.Builder certificate =
        AckCertificate.newBuilder()
            .setJobId(job.id())
            .setBundleHash(Wire.bytes(EvidenceBundle.hash(job.bundle())));
    for (int oracle : oracles) {
      certificate.addAcks(
          patiently("ack", () -> Optional.of(agent.upload(oracle, job.id(), job.bundle()))));
    }
    SortedSet<Integer> rows = new TreeSet<>();
    for (int oracle : oracles) {
      rows.addAll(
          patiently(
              "draw", () -> Optional.of(agent.draws(job, certificate.build(), List.of(oracle)))));
    }
    for (int oracle : oracles) {
      patiently(
          "opening",
          () -> {
            agent.open(job, rows, List.of(oracle));
            return Optional.of(true);
          });
    }
    patiently(
        "settled",
        () -> {
          JobState state = jobs.contracts().market().job(job.id()).state();
          return Optional.of(state).filter(s -> s == JobState.REPORTED || s == JobState.FINAL);
        });
    assertThat(jobs.contracts().market().job(job.id()).fraud()).isFalse();
  }

  /** Nobody has seen a contradiction, and all have claimed the same report for each height. */
  private void nothingIsSignedTwice() throws Exception {
    Map<Long, String> digests = new HashMap<>();
    for (int oracle : ALL) {
      try (Connection db =
              DriverManager.getConnection("jdbc:sqlite:" + home(oracle).resolve("data/oracle.db"));
          Statement ask = db.createStatement()) {
        try (ResultSet seen = ask.executeQuery("SELECT count(*) FROM equivocation")) {
          assertThat(seen.getInt(1)).as("contradictions seen by oracle " + oracle).isZero();
        }
        try (ResultSet claims = ask.executeQuery("SELECT seq, hex(digest) FROM report_claim")) {
          while (claims.next()) {
            String digest = claims.getString(2);
            assertThat(digests.merge(claims.getLong(1), digest, (was, now) -> was))
                .isEqualTo(digest);
          }
        }
      }
    }
    assertThat(digests).isNotEmpty();
  }
}
