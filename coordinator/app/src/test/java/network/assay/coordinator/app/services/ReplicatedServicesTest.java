package network.assay.coordinator.app.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.service.NodeCertificate;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.ServedRentals;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two coordinators with a Caddy each, and an agent that attaches to one, as released agents do. */
@Timeout(120)
@Tag("integration")
class ReplicatedServicesTest {
  private static final Address WALLET = Address.fromHex("0x" + "11".repeat(20));
  private static final ServiceRental RENTAL =
      new ServiceRental(
          1,
          Keccak.hashUtf8("order"),
          WALLET,
          new ServiceTerms("app", 80, "/health", Optional.empty(), List.of()));

  private static final Executor THREADS = Thread::startVirtualThread;

  private final Database database = TestDatabase.empty();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final AtomicInteger slowRequests = new AtomicInteger();

  @TempDir private Path folder;
  private NodeCertificate certificate;
  private HttpServer app;

  /** The services of one coordinator. */
  private final class Coordinator implements AutoCloseable {
    private final ServicesConfig config =
        ServiceHostingTest.config("apps.localhost", Optional.empty());
    private final RelayServer relay = new RelayServer(certificate, "127.0.0.1", 0);
    private final RelayPeers peers = new RelayPeers(database, Optional.empty(), relay.port());
    private final Forwarders forwarders = new Forwarders(peers, certificate.pin());
    private final ServiceFiles files;
    private final ServiceDirectory directory;
    private final Gate gate;
    private final CaddyProcess caddy;

    Coordinator(String name) throws IOException {
      files = new ServiceFiles(folder.resolve(name));
      directory = new ServiceDirectory(config, relay, forwarders, files);
      gate = new Gate(directory);
      caddy = new CaddyProcess(config, files, gate);
      opened.push(this);
    }

    void follow() {
      database.transaction(ServedRentals::current).forEach(row -> directory.serve(RENTAL, row));
      peers.renew();
      directory.sweep();
    }

    void attachAgent(String ticket) {
      opened.push(
          new RelayAgent(relay.port(), certificate.pin(), ticket, app.getAddress().getPort()));
    }

    /** Caddy repeats no request with a body, so a broken connection shows. */
    String post() {
      return post("/");
    }

    String post(String path) {
      String address = config.addressOf(config.hostOf(WALLET, "app"));
      return ServiceHostingTest.curl(files, "--data", "text", address + path);
    }

    void handOverAndClose() {
      try {
        new ServiceHandOver(caddy, directory, relay).run(() -> true);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      close();
    }

    @Override
    public void close() {
      caddy.close();
      gate.close();
      directory.close();
      relay.close();
    }
  }

  @BeforeEach
  void startApp() throws IOException {
    assumeTrue(Files.exists(Path.of(ServiceHostingTest.CADDY)), "Install the package caddy.");
    certificate = NodeCertificate.loadOrGenerate(folder.resolve("tls.pem"));
    app = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    app.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    app.createContext("/", call -> answer(call, Duration.ofMillis(500)));
    app.createContext(
        "/slow",
        call -> {
          slowRequests.incrementAndGet();
          answer(call, Duration.ofSeconds(call.getRequestURI().getQuery() == null ? 7 : 20));
        });
    app.start();
    opened.push(() -> app.stop(0));
  }

  private static void answer(HttpExchange call, Duration delay) throws IOException {
    try (call) {
      call.getRequestBody().transferTo(OutputStream.nullOutputStream());
      Thread.sleep(delay);
      call.sendResponseHeaders(200, 2);
      call.getResponseBody().write("ok".getBytes(StandardCharsets.UTF_8));
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  private String bill(String newTicket) {
    return database.transaction(tx -> ServedRentals.billed(tx, 1, newTicket, false)).ticket();
  }

  @Test
  void noRequestFailsWhileTheAgentsCoordinatorStops() throws Exception {
    Coordinator first = new Coordinator("first");
    Coordinator second = new Coordinator("second");
    String ticket = bill("secret");
    first.follow();
    second.follow();
    first.attachAgent(ticket);
    await()
        .until(() -> {
          first.follow();
          return replica(second).isConnected();
        });
    assertThat(List.of(first.post(), second.post())).containsOnly("ok[200]");
    Queue<String> replies = new ConcurrentLinkedQueue<>();
    AtomicBoolean done = new AtomicBoolean();
    Runnable visitor =
        () -> {
          while (!done.get()) {
            replies.add(second.post());
          }
        };
    List<Thread> visitors =
        Stream.generate(() -> Thread.startVirtualThread(visitor)).limit(2).toList();
    Future<String> own = CompletableFuture.supplyAsync(() -> first.post("/slow"), THREADS);
    Future<String> forwarded =
        CompletableFuture.supplyAsync(() -> second.post("/slow?very"), THREADS);
    await().until(() -> slowRequests.get() == 2);

    CompletableFuture<Void> stopping = CompletableFuture.runAsync(first::handOverAndClose);
    await().atMost(Duration.ofSeconds(30)).until(() -> !replica(second).isConnected());
    Thread.sleep(1_000); // A released agent attaches again after its next report.
    second.attachAgent(bill("another"));
    stopping.get();
    int atExit = replies.size();
    await().until(() -> replies.size() > atExit + 8);
    done.set(true);
    for (Thread thread : visitors) {
      thread.join();
    }

    assertThat(replies).containsOnly("ok[200]");
    assertThat(List.of(own.get(), forwarded.get())).containsOnly("ok[200]");
  }

  private static Replica replica(Coordinator at) {
    return at.directory.find(at.config.hostOf(WALLET, "app")).orElseThrow().replicas().getFirst();
  }

  @Test
  void healthNamesAReplicaThatCannotBeReached() throws Exception {
    Coordinator own = new Coordinator("own");
    int closedPort = ServiceHostingTest.freePort();
    RelayPeers other = new RelayPeers(database, Optional.of("127.0.0.1"), closedPort);
    String ticket = bill("secret");
    own.follow();
    own.attachAgent(ticket);

    await()
        .untilAsserted(() -> {
          other.renew();
          own.follow();
          assertThat(own.forwarders.health().reason()).contains("127.0.0.1:" + closedPort);
        });
  }

  @Test
  void onlyARunningReplicaWithTheSameAddressIsAFault() {
    RelayPeers before = new RelayPeers(database, Optional.empty(), 8482);
    RelayPeers after = new RelayPeers(database, Optional.empty(), 8482);

    before.renew();
    after.renew();
    assertThat(after.sharedAddress()).isEmpty();

    before.renew();
    after.renew();
    assertThat(after.sharedAddress()).contains(new RelayPeers.Peer("127.0.0.1", 8482));
    assertThat(after.others()).isEmpty();
  }

  @Test
  void aRentalIsForgottenFiveMinutesAfterItsLastBilledReport() {
    bill("secret");
    String age = "UPDATE service_rentals SET billed_at = billed_at - interval '4 minutes'";

    database.jdbc().sql(age).update();
    assertThat(database.transaction(ServedRentals::current).getFirst().servedFor())
        .isLessThanOrEqualTo(Duration.ofMinutes(1));

    database.jdbc().sql(age).update();
    assertThat(database.transaction(ServedRentals::current)).isEmpty();
  }
}
