package network.assay.coordinator.app;

import static network.assay.coordinator.app.TestNetwork.CONSUMER;
import static network.assay.coordinator.app.TestNetwork.await;
import static network.assay.testchain.fixtures.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.payment.Sessions;
import network.assay.contracts.wire.SessionRequest;
import network.assay.coordinator.app.postgres.PostgresServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Sessions on a real chain that drops their transactions, at two coordinators on one database, with
 * clients that repeat everything at both, keep no order and hang up. What the device worked is held
 * against what the chain paid.
 */
@Tag("integration")
class ReorganisedSessionsTest {
  private static final Secp256k1.PrivateKey DEVICE = TestNetwork.key("device 1");
  private static final BigInteger PRICE = BigInteger.valueOf(50);
  private static final Duration PATIENT = Duration.ofMinutes(1);
  private static final int HUNG_UP = 0;

  /** Under way at once: within what tickets allow to come out of turn. */
  private static final int WINDOW = 24;

  private record Ticket(long jobId, long number) {}

  private final HttpClient http = HttpClient.newHttpClient();
  private final Random random = new Random(8);
  private final Map<Ticket, Integer> worked = new ConcurrentHashMap<>();
  private final List<CoordinatorNode> coordinators = new ArrayList<>();
  private final List<TestAgent> agents = new ArrayList<>();

  @TempDir Path folder;
  private TestNetwork network;
  private PostgresServer database;

  @BeforeEach
  void start() throws Exception {
    network = new TestNetwork(folder);
    database = PostgresServer.start(folder.resolve("database"));
    Offer offer =
        new Offer(
            DEVICE.address(),
            TestNetwork.CPU,
            Offer.REQUEST,
            PRICE,
            1,
            3_600,
            TestNetwork.DOLLAR,
            100,
            1,
            Grade.ACCEPTED.bit(),
            1,
            network.anvil.nowS() + 3_000);
    for (String name : List.of("first", "second")) {
      CoordinatorNode at = network.replicaOn(database, name);
      coordinators.add(at);
      agents.add(new TestAgent(at.grpcPort(), at.tlsPin(), network.at.marketDomain(), DEVICE));
      agents.getLast().joinProcessOf(agents.getFirst());
      agents.getLast().serveSessions(offer, Sessions.domain(network.at.markets()), this::work);
      await("sessions are offered", () -> way(at).isPresent());
    }
  }

  private void work(SessionRequest request) {
    BigInteger owed = new BigInteger(1, request.getCumulative().toByteArray());
    worked.merge(new Ticket(request.getJobId(), owed.divide(PRICE).longValue()), 1, Integer::sum);
  }

  @AfterEach
  void stop() throws InterruptedException {
    agents.forEach(TestAgent::close);
    for (CoordinatorNode each : coordinators) {
      each.close();
    }
    http.shutdownNow();
    database.close();
    network.close();
  }

  @Test
  void aHundredPaymentsAreWorkedAndPaidOnceEach() throws Exception {
    attack(1, 100);
  }

  @Test
  @Tag("deep")
  void tenThousandPaymentsAreWorkedAndPaidOnceEach() throws Exception {
    attack(10, scaled(1_000, 100));
  }

  @Test
  void aSessionWhoseMoneyWentElsewhereInAReorganisationSellsNothingMore() throws Exception {
    byte[] everything =
        Bytes.start()
            .u32(0xa9059cbbL)
            .raw(new byte[12])
            .raw(DEVICE.address())
            .u256(balance())
            .toArray();
    network.anvil.fund(CONSUMER.address());
    var _ = network.anvil.ask("anvil_impersonateAccount", CONSUMER.address().hex());
    long before = head();
    TestSession session = open(10);
    var transfer =
        Map.of(
            "from",
            CONSUMER.address().hex(),
            "to",
            network.at.token().hex(),
            "data",
            Hex.encode(everything),
            "gas",
            "0x20000");
    dropBlocksAfter(before, List.of(List.of(transfer, 0)));
    assertThat(balance()).isZero();
    assertThat(network.contracts.metered().job(session.jobId()).state()).isEqualTo(JobState.NONE);

    try (Http asked = new Http(coordinators.getFirst().httpPort())) {
      String path = "/v1/sessions/" + JobIds.text(session.jobId());
      asked.await(path, answer -> answer.text("state").equals("OPENING"));
      for (CoordinatorNode at : coordinators) {
        assertThat(send(at, session.payment(2), PATIENT)).isEqualTo(503);
      }
      network.anvil.pass(4_000);
      asked.await(path, answer -> answer.text("state").equals("REFUSED"));
    }
    assertThat(worked).hasSize(1);
  }

  /** Of each session the chain drops the opening, and later the claim. */
  private void attack(int sessions, int requests) throws Exception {
    BigInteger had = balance();
    BigInteger each = PRICE.multiply(BigInteger.valueOf(requests));
    for (int i = 0; i < sessions; i++) {
      long beforeOpening = head();
      TestSession session = open(requests);
      dropBlocksAfter(beforeOpening, List.of());
      for (int from = 2; from < requests; from += WINDOW) {
        buy(session, from, Math.min(from + WINDOW, requests));
      }
      await(
          "opened again",
          () -> network.contracts.metered().job(session.jobId()).state() == JobState.RUNNING);
      long beforeClaim = head();
      buy(session, requests, requests + 1);
      Callable<Boolean> paid =
          () -> network.contracts.metered().job(session.jobId()).paid().equals(each);
      await("claimed", paid);
      dropBlocksAfter(beforeClaim, List.of());
      await("claimed again", paid);
    }
    assertThat(worked.values()).hasSize(sessions * requests).containsOnly(1);
    assertThat(had.subtract(balance())).isEqualTo(each.multiply(BigInteger.valueOf(sessions)));
  }

  private TestSession open(int requests) throws Exception {
    CoordinatorNode at = coordinators.getFirst();
    TestSession session = TestSession.of(network, way(at).orElseThrow(), requests);
    assertThat(send(at, session.payment(1), PATIENT)).isEqualTo(200);
    return session;
  }

  /** Sends these payments, {@code to} left out, until the device has worked for each. */
  private void buy(TestSession session, long from, long to) throws Exception {
    long jobId = session.jobId();
    List<Callable<Integer>> copies = new ArrayList<>();
    for (long number = from; number < to; number++) {
      String payment = session.payment(number);
      coordinators.forEach(at -> copies.add(() -> send(at, payment, PATIENT)));
      if (random.nextInt(4) == 0) {
        CoordinatorNode at = coordinators.get(random.nextInt(2));
        copies.add(() -> send(at, payment, Duration.ofMillis(10)));
      }
    }
    await(
        "payments from " + from + " on buy their requests",
        () -> {
          Collections.shuffle(copies, random);
          try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Integer> status : clients.invokeAll(copies)) {
              assertThat(status.get()).as("never asked to pay again").isIn(200, 409, 503, HUNG_UP);
            }
          }
          return LongStream.range(from, to).allMatch(n -> worked.containsKey(new Ticket(jobId, n)));
        });
  }

  /**
   * @param instead transactions of the new blocks, each with its block's index
   */
  private void dropBlocksAfter(long block, List<?> instead) {
    long depth = head() - block;
    assertThat(depth).isPositive();
    var _ = network.anvil.ask("anvil_reorg", depth, instead);
    network.anvil.mine(1);
  }

  private long head() {
    return network.anvil.rpc().read("the head", RpcNode::headNumber);
  }

  private BigInteger balance() {
    return network.contracts.money().tokenBalance(CONSUMER.address());
  }

  private Optional<JsonNode> way(CoordinatorNode at) throws Exception {
    return TestSession.offeredAt(http, at.httpPort());
  }

  private int send(CoordinatorNode at, String payment, Duration patience)
      throws InterruptedException {
    HttpRequest paid =
        TestSession.request(at.httpPort(), "A passage.")
            .header("PAYMENT-SIGNATURE", payment)
            .timeout(patience)
            .build();
    try {
      return http.send(paid, HttpResponse.BodyHandlers.discarding()).statusCode();
    } catch (IOException e) {
      return HUNG_UP;
    }
  }
}
