package network.assay.coordinator.app;

import static network.assay.coordinator.app.TestNetwork.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.payment.Sessions;
import network.assay.coordinator.app.postgres.PostgresServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voucher sessions at two replicas, with a device that keeps one stream to one of them. */
@Tag("integration")
class SessionsOnReplicasTest {
  private static final Secp256k1.PrivateKey DEVICE = TestNetwork.key("device 1");
  private static final BigInteger PRICE = BigInteger.valueOf(50);

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Long> worked = new CopyOnWriteArrayList<>();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private volatile Consumer<Long> whileWorking = _ -> {};
  @TempDir Path folder;
  private TestNetwork network;
  private PostgresServer database;
  private CoordinatorNode first;
  private CoordinatorNode second;
  private TestAgent agent;
  private TestSession session;

  /** The device is at the first replica, and the second one quotes and opens the session. */
  @BeforeEach
  void start() throws Exception {
    network = open(new TestNetwork(folder));
    database = open(PostgresServer.start(folder.resolve("database")));
    first = open(network.replicaOn(database, "first"));
    second = open(network.replicaOn(database, "second"));
    agent = connect(first);
    await("an offer", () -> TestSession.offeredAt(http, second.httpPort()).isPresent());
    session =
        TestSession.of(network, TestSession.offeredAt(http, second.httpPort()).orElseThrow(), 100);
    assertAnswered(send(second, 1, "a"));
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.addFirst(resource);
    return resource;
  }

  @AfterEach
  void stop() throws Exception {
    http.shutdownNow();
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  @Test
  void aVoucherBuysOneRequestAtWhicheverReplicasItArrives() throws Exception {
    assertAnswered(send(first, 2, "b"));
    assertAnswered(send(second, 3, "c"));

    assertAnswered(send(second, 2, "b"));
    assertAnswered(send(first, 3, "c"));
    assertThat(send(second, 2, "other").join().body()).contains("VOUCHER_USED");
    assertThat(send(first, 3, "other").join().body()).contains("VOUCHER_USED");
    assertThat(worked).containsExactly(1L, 2L, 3L);

    for (long number = 4; number < 20; number++) {
      var both = List.of(send(first, number, "left"), send(second, number, "right"));
      assertThat(both.stream().map(each -> each.join().statusCode()))
          .containsExactlyInAnyOrder(200, 409);
    }
    assertThat(worked).hasSize(19).doesNotHaveDuplicates();
  }

  @Test
  void aStoppingReplicaFinishesForwardedRequestsAndTheNextWaitForTheDevice() throws Exception {
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    whileWorking = _ -> release.join();
    var running = send(second, 2, "b");
    await("the device works", () -> worked.contains(2L));
    Thread stopping = Thread.startVirtualThread(first::close);
    // Long enough for a replica that does not wait to cut the stream.
    boolean _ = stopping.join(Duration.ofSeconds(3));
    release.complete(true);
    assertAnswered(running);
    stopping.join();
    agent.close();

    var waiting = send(second, 3, "c");
    agent = connect(second);
    assertAnswered(waiting);
    assertThat(worked).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aVoucherIsFreeAgainIfTheDeviceLeavesDuringAForwardedRequest() throws Exception {
    whileWorking = _ -> agent.close();
    assertThat(send(second, 2, "b").join().body()).contains("DEVICE_AWAY");
    await("no offer", () -> TestSession.offeredAt(http, second.httpPort()).isEmpty());

    whileWorking = _ -> {};
    agent = connect(first);
    assertAnswered(send(second, 2, "b"));
  }

  @Test
  @Tag("deep")
  void noVoucherIsLostWhenTheReplicaOfItsDeviceIsKilled() throws Exception {
    agent.close();
    await("no offer", () -> TestSession.offeredAt(http, second.httpPort()).isEmpty());
    CoordinatorProcess third = network.coordinatorOn(database, "third");
    opened.addFirst(third::kill);
    agent = connect(third.grpc(), third.pin());
    CompletableFuture<Boolean> killed = new CompletableFuture<>();
    whileWorking = _ -> killed.join();
    var forwarded = send(second, 2, "b");
    await("the device works", () -> worked.contains(2L));
    var _ = send(third.http(), 3, "c");
    await("both vouchers are taken", () -> requestsSold() == 3);
    third.kill();
    killed.complete(true);

    agent = connect(first);
    assertAnswered(send(second, 4, "d"));
    assertThat(forwarded.join().body()).contains("DEVICE_AWAY");
    assertAnswered(send(second, 2, "b"));
    assertAnswered(send(second, 3, "c"));
    assertThat(worked).contains(2L, 3L);
    assertThat(requestsSold()).isEqualTo(4);
  }

  private long requestsSold() {
    try (var connection =
            DriverManager.getConnection(database.jdbcUrl(), database.user(), database.password());
        var rows = connection.createStatement().executeQuery("SELECT served FROM sessions")) {
      rows.next();
      return rows.getLong(1);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private TestAgent connect(CoordinatorNode at) {
    return connect(at.grpcPort(), at.tlsPin());
  }

  private TestAgent connect(int port, Bytes32 pin) {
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
    TestAgent connected = open(new TestAgent(port, pin, network.at.marketDomain(), DEVICE));
    if (agent != null) {
      connected.joinProcessOf(agent);
    }
    connected.serveSessions(
        offer,
        Sessions.domain(network.at.markets()),
        request -> {
          long number =
              new BigInteger(1, request.getCumulative().toByteArray()).divide(PRICE).longValue();
          worked.add(number);
          whileWorking.accept(number);
        });
    return connected;
  }

  private CompletableFuture<HttpResponse<String>> send(
      CoordinatorNode at, long voucher, String text) {
    return send(at.httpPort(), voucher, text);
  }

  private CompletableFuture<HttpResponse<String>> send(int port, long voucher, String text) {
    return http.sendAsync(
        TestSession.request(port, text)
            .header("PAYMENT-SIGNATURE", session.payment(voucher))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static void assertAnswered(CompletableFuture<HttpResponse<String>> response) {
    assertThat(response.join().statusCode()).as(response.join().body()).isEqualTo(200);
  }
}
