package network.assay.coordinator.app.services;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.service.NodeCertificate;
import network.assay.coordinator.app.store.ServedRentals;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Stock Caddy and curl in front of the gate and the relay. */
@Timeout(120)
@Tag("integration")
class ServiceHostingTest {
  static final String CADDY = System.getenv().getOrDefault("ASSAY_TEST_CADDY", "/usr/bin/caddy");
  private static final Address WALLET = Address.fromHex("0x" + "11".repeat(20));
  private static final Address OTHER = Address.fromHex("0x" + "22".repeat(20));
  private static final String TOKEN = "a1".repeat(32);
  private static final int CONNECTIONS = 8;
  private static final Deque<AutoCloseable> OPENED = new ArrayDeque<>();
  private static final AtomicLong JOB_IDS = new AtomicLong();

  @TempDir private static Path folder;
  private static NodeCertificate certificate;
  private static ServicesConfig config;
  private static ServiceFiles files;
  private static ServiceDirectory directory;
  private static CaddyProcess caddy;

  @BeforeAll
  static void start() throws IOException {
    assumeTrue(Files.exists(Path.of(CADDY)), "Install the package caddy.");
    config = config("apps.localhost", Optional.empty());
    certificate = NodeCertificate.loadOrGenerate(folder.resolve("tls.pem"));
    files = closing(new ServiceFiles(folder));
    directory = closing(directory(config, closing(new RelayServer(certificate, "127.0.0.1", 0))));
    caddy = closing(new CaddyProcess(config, files, closing(new Gate(directory))));
  }

  /** A coordinator without other replicas, which therefore needs no database. */
  private static ServiceDirectory directory(ServicesConfig settings, RelayServer relay) {
    var peers = new RelayPeers(null, Optional.empty(), relay.port());
    return new ServiceDirectory(settings, relay, new Forwarders(peers, certificate.pin()), files);
  }

  static ServicesConfig config(String domain, Optional<Path> wildcard) throws IOException {
    return new ServicesConfig(
        domain,
        Optional.of("127.0.0.1"),
        freePort(),
        freePort(),
        Optional.empty(),
        1,
        Optional.empty(),
        Optional.empty(),
        CADDY,
        URI.create("https://acme.invalid"),
        Optional.empty(),
        Optional.empty(),
        true,
        wildcard,
        wildcard.map(file -> Path.of(file + ".key")),
        Optional.empty(),
        Optional.empty(),
        200,
        CONNECTIONS,
        40,
        1 << 20);
  }

  static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static <T extends AutoCloseable> T closing(T resource) {
    OPENED.push(resource);
    return resource;
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable resource : OPENED) {
      resource.close();
    }
  }

  /** A rental whose server answers with its label and the credentials that reached it. */
  private static final class Machine {
    private final CountDownLatch release = new CountDownLatch(1);
    private final AtomicInteger waiting = new AtomicInteger();
    private final ServiceRental rental;
    private final RelayAgent agent;
    private final String ticket = ServiceDirectory.newTicket();
    private final String label;
    private final String address;
    private volatile int healthStatus = 200;

    Machine(Address wallet, String name, String token, String label) throws IOException {
      this.label = label;
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
      server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
      server.createContext("/", this::answer);
      server.start();
      OPENED.push(() -> server.stop(0));
      var hash = Optional.of(token).filter(text -> !text.isEmpty()).map(RentalTerms::hash);
      var terms = new ServiceTerms(name, 80, "/health", hash, List.of());
      rental = new ServiceRental(JOB_IDS.incrementAndGet(), Keccak.hashUtf8(label), wallet, terms);
      bill();
      agent =
          closing(
              new RelayAgent(
                  directory.relayPort(), certificate.pin(), ticket, server.getAddress().getPort()));
      address = config.addressOf(config.hostOf(wallet, name));
      awaitHealth(true);
    }

    void bill() {
      directory.serve(
          rental,
          new ServedRentals.Row(rental.jobId(), ticket, false, false, Duration.ofMinutes(5)));
    }

    void awaitHealth(boolean healthy) {
      HostedService service = directory.find(URI.create(address).getHost()).orElseThrow();
      until(() ->
          service.replicas().stream()
              .anyMatch(each -> each.rental().equals(rental) && each.isHealthy() == healthy));
    }

    private void answer(HttpExchange call) throws IOException {
      try (call) {
        String path = call.getRequestURI().getPath();
        long bytes = call.getRequestBody().transferTo(OutputStream.nullOutputStream());
        String location = call.getRequestHeaders().getFirst("Redirect-To");
        if (location != null) {
          call.getResponseHeaders().set("Location", location);
          call.getResponseHeaders().set("Set-Cookie", "app=1");
          call.sendResponseHeaders(301, -1);
          return;
        }
        call.sendResponseHeaders(path.equals("/health") ? healthStatus : 200, 0);
        if (path.equals("/wait")) {
          waiting.incrementAndGet();
          release.await();
        }
        Headers got = call.getRequestHeaders();
        String text =
            "%s %d %s %s %s"
                .formatted(
                    label,
                    bytes,
                    got.getFirst("Authorization"),
                    got.getFirst("Assay-Token"),
                    got.getFirst("Cookie"));
        call.getResponseBody().write(text.getBytes(UTF_8));
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
    }

    CompletableFuture<String> hold() {
      return holdFrom(1);
    }

    CompletableFuture<String> holdFrom(int visitor) {
      int before = waiting.get();
      var held =
          CompletableFuture.supplyAsync(
              () -> curl("--interface", "127.0.0." + visitor, address + "/wait"),
              Thread::startVirtualThread);
      until(() -> waiting.get() > before);
      return held;
    }
  }

  /** The class's timeout bounds it. */
  private static void until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.interrupted()).isFalse();
      LockSupport.parkNanos(20_000_000);
    }
  }

  /** Returns each response's body, followed by its status. */
  private static String curl(String... words) {
    return curl(files, words);
  }

  static String curl(ServiceFiles trusted, String... words) {
    Path root = trusted.caddyStorage().resolve("pki/authorities/local/root.crt");
    List<String> command =
        new ArrayList<>(
            List.of(
                "curl",
                "-sS",
                "--noproxy",
                "*",
                "--connect-to",
                "::127.0.0.1:",
                "-w",
                "[%{http_code}]",
                "--cacert",
                root.toString()));
    command.addAll(List.of(words));
    try (InputStream out =
        new ProcessBuilder(command).redirectErrorStream(true).start().getInputStream()) {
      return new String(out.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aPrivateServiceNeedsItsTokenAndItsProviderNeverGetsIt() throws Exception {
    String address = new Machine(WALLET, "private", TOKEN, "own").address;
    Machine open = new Machine(OTHER, "private", "", "other");

    assertThat(curl(address)).contains("This service is private").endsWith("[401]");
    assertThat(curl("-H", "Authorization: Bearer wrong", address)).endsWith("[401]");
    assertThat(curl("-H", "Authorization: Bearer " + TOKEN, address + "/a?b=%zz|"))
        .doesNotContain("[401]", "[502]");
    assertThat(curl("-H", "Authorization: Bearer " + TOKEN, address))
        .isEqualTo("own 0 null null null[200]");
    assertThat(curl("-H", "Assay-Token: " + TOKEN, "-H", "Authorization: Bearer app", address))
        .isEqualTo("own 0 Bearer app null null[200]");
    String host = URI.create(address).getHost();
    assertThat(
            curl(
                "-H",
                "Assay-Host: " + host,
                "-H",
                "Assay-Socket: " + files.socket(1),
                open.address))
        .startsWith("other ");
    assertThat(curl("-H", "Assay-Host: " + URI.create(open.address).getHost(), address))
        .endsWith("[401]");
    assertThat(curl("-H", "Host: " + host, open.address)).doesNotContain("own");
  }

  @Test
  void aBrowsersCookieWorksOnlyFromTheServicesOwnPagesAndFromLinks() throws Exception {
    String address = new Machine(WALLET, "browser", TOKEN, "own").address;
    String cookie = "Cookie: a=b; __Host-assay=" + TOKEN;

    assertThat(curl("-i", address + "/.assay/login?token=" + TOKEN))
        .contains("__Host-assay=" + TOKEN + "; Path=/; Secure; HttpOnly")
        .endsWith("[303]");
    assertThat(curl(address + "/.assay/login?token=wrong")).endsWith("[401]");
    assertThat(curl("-H", cookie, address))
        .isEqualTo("own 0 null null a=b; __Host-assay=hidden[200]");
    assertThat(curl("-H", cookie, "-H", "Origin: " + address, "-dx", address)).endsWith("[200]");
    assertThat(curl("-H", cookie, "-H", "Origin: https://evil.apps.localhost", "-dx", address))
        .endsWith("[401]");
    assertThat(curl("-H", cookie, "-H", "Service-Worker: script", address + "/sw.js"))
        .endsWith("[403]");
    assertThat(
            curl(
                "-H",
                cookie,
                "-H",
                "Sec-Fetch-Site: same-site",
                "-H",
                "Sec-Fetch-Dest: script",
                address))
        .endsWith("[401]");
  }

  @Test
  void anUnknownNameGetsNoCertificateAndAnUnknownTicketNoStream() throws Exception {
    Machine machine = new Machine(WALLET, "known", "", "own");

    assertThat(curl(config.addressOf(config.hostOf(WALLET, "unknown")))).endsWith("[000]");
    assertThatThrownBy(() -> machine.agent.stub("guess").attach().read())
        .hasMessageContaining("unknown ticket");
    assertThatThrownBy(() -> machine.agent.stub("guess").connect().read())
        .hasMessageContaining("unknown ticket");
  }

  @Test
  void requestsAlternateOnOneConnectionAndLeaveOutUnhealthyReplicas() throws Exception {
    Machine first = new Machine(WALLET, "pair", "", "first");
    Machine second = new Machine(WALLET, "pair", "", "second");
    String four = first.address + "/[1-4]";
    assertThat(curl(four)).contains("first", "second");

    second.healthStatus = 503;
    second.awaitHealth(false);
    assertThat(curl(four)).contains("first").doesNotContain("second");

    second.healthStatus = 200;
    first.agent.silent = true;
    first.awaitHealth(false);
    assertThat(curl(four)).contains("second").doesNotContain("first");
  }

  @Test
  void aRetiredReplicaFinishesItsRequestsAndGetsNoNewOne() throws Exception {
    Machine old = new Machine(WALLET, "moving", "", "old");
    CompletableFuture<String> running = old.hold();

    directory.retire(old.rental.jobId());

    old.bill();
    directory.sweep();
    assertThat(curl(old.address)).contains("No machine serves").endsWith("[503]");
    old.release.countDown();
    assertThat(running.get()).startsWith("old ").endsWith("[200]");
  }

  @Test
  void aServiceAtItsConnectionLimitDoesNotHoldUpAnother() throws Exception {
    Machine busy = new Machine(WALLET, "busy", "", "busy");
    Machine quiet = new Machine(WALLET, "quiet", "", "quiet");
    var held = IntStream.rangeClosed(1, CONNECTIONS).mapToObj(busy::holdFrom).toList();

    assertThat(curl(busy.address)).contains("at most 8 connections").endsWith("[429]");
    assertThat(curl(quiet.address)).endsWith("[200]");

    busy.release.countDown();
    assertThat(held).allSatisfy(each -> assertThat(each.get()).endsWith("[200]"));
    until(() -> curl(busy.address).endsWith("[200]"));
  }

  @Test
  void oneVisitorCannotTakeAllConnections() throws Exception {
    Machine machine = new Machine(WALLET, "crowded", "", "own");
    var held = Stream.generate(machine::hold).limit(CONNECTIONS - 1).toList();

    assertThat(curl(machine.address)).contains("each address gets at most 1").endsWith("[429]");
    machine.release.countDown();
    assertThat(held).allSatisfy(each -> assertThat(each.get()).endsWith("[200]"));
  }

  @Test
  void aBurstLeavesConnectionsForAnotherVisitor() throws Exception {
    Machine machine = new Machine(WALLET, "burst", "", "own");
    var burst =
        CompletableFuture.supplyAsync(
            () -> curl("--parallel", machine.address + "/wait?[1-20]"), Thread::startVirtualThread);
    until(() -> machine.waiting.get() >= CONNECTIONS * 3 / 4);

    assertThat(curl("--interface", "127.0.0.2", machine.address)).endsWith("[200]");
    assertThat(machine.waiting).hasValueLessThan(CONNECTIONS);
    machine.release.countDown();
    assertThat(burst.get()).contains("[200]");
  }

  @Test
  void anIpv6NetworkIsOneVisitor() {
    assertThat(VisitorShares.visitorOf("2001:db8::1"))
        .isEqualTo(VisitorShares.visitorOf("2001:db8::2"))
        .isNotEqualTo(VisitorShares.visitorOf("2001:db8:0:1::1"));
  }

  @Test
  void aVisitorWithCookiesStaysWithOneHealthyReplica() throws Exception {
    Machine first = new Machine(WALLET, "sticky", "", "first");
    Machine second = new Machine(WALLET, "sticky", "", "second");
    String jar = folder.resolve("cookies").toString();
    String[] visit = {"-b", jar, "-c", jar, first.address + "/[1-4]"};
    Machine own = curl(visit).startsWith("first") ? first : second;
    Machine other = own.equals(first) ? second : first;
    assertThat(curl(visit)).contains(own.label).doesNotContain(other.label);

    own.healthStatus = 503;
    own.awaitHealth(false);
    assertThat(curl(visit)).contains(other.label).doesNotContain(own.label);
    own.healthStatus = 200;
    own.awaitHealth(true);
    assertThat(curl(visit)).contains(other.label).doesNotContain(own.label);
  }

  @Test
  void onlyARedirectToTheAppItselfIsRewritten() throws Exception {
    String address = new Machine(WALLET, "redirect", "", "own").address;
    URI own = URI.create(address);
    String rest = "/d/?a=%20{env.HOME}#b";

    for (String app :
        List.of(own.getHost() + ":80", own.getHost(), own.getAuthority(), "localhost:80")) {
      assertThat(curl("-i", "-H", "Redirect-To: http://" + app + rest, address))
          .contains("location: " + address + rest + "\r\n", "set-cookie: app=1", "assay-replica")
          .containsOnlyOnce("location:");
    }
    for (String other :
        List.of("http://localhost:81/", "http://" + own.getHost() + ".test/", "/d/")) {
      assertThat(curl("-i", "-H", "Redirect-To: " + other, address))
          .contains("location: " + other + "\r\n")
          .endsWith("[301]");
    }
  }

  @Test
  void aPageOfAnotherSiteCanCallAPrivateServiceOnlyWithTheToken() throws Exception {
    String address = new Machine(WALLET, "cors", TOKEN, "own").address;
    String origin = "-HOrigin: https://chat.test";
    String asks = "-HAccess-Control-Request-Method: POST";
    String readable = "access-control-allow-origin: *";

    assertThat(
            curl(
                "-iXOPTIONS",
                origin,
                asks,
                "-HAccess-Control-Request-Headers: authorization",
                address))
        .contains(readable, "access-control-allow-headers: authorization")
        .doesNotContain("allow-credentials", "own ")
        .endsWith("[204]");
    assertThat(curl("-i", origin, "-HAuthorization: Bearer " + TOKEN, address))
        .containsOnlyOnce(readable)
        .endsWith("[200]");
    assertThat(curl("-i", origin, asks, "-HAssay-Method: OPTIONS", address))
        .contains(readable)
        .endsWith("[401]");
  }

  @Test
  void anotherHealthPathIsTriedWithoutAffectingTheReplica() throws Exception {
    Machine machine = new Machine(WALLET, "tried", "", "own");
    machine.healthStatus = 401;

    assertThat(directory.tryHealthPath(machine.rental.jobId(), "/health"))
        .contains(new HealthCheck(false, "GET /health answered 401."));
    assertThat(directory.tryHealthPath(machine.rental.jobId(), "/other"))
        .contains(new HealthCheck(true, "GET /other answered 200."));
  }

  @Test
  void anUploadLargerThanEveryBufferArrivesWhole() throws Exception {
    Path file = Files.write(folder.resolve("upload"), new byte[3 << 20]);

    assertThat(curl("-T", file.toString(), new Machine(WALLET, "upload", "", "own").address + "/f"))
        .startsWith("own " + (3 << 20) + " ");
  }

  @Test
  void aBlockedWalletLosesItsConnectionsAtOnce() throws Exception {
    Address wallet = Address.fromHex("0x" + "ab".repeat(20));
    Machine machine = new Machine(wallet, "abuse", "", "own");
    CompletableFuture<String> running = machine.hold();

    Files.writeString(files.blockList(), "\uFEFF# reported\r\n0x" + "AB".repeat(20) + "\r\n");
    directory.sweep();

    assertThat(running.get()).doesNotContain("own");
    assertThat(curl(machine.address)).doesNotContain("own");
    assertThat(directory.refusal(machine.rental))
        .hasValueSatisfying(why -> assertThat(why).contains("blocked"));
    machine.bill();
    assertThat(directory.find(URI.create(machine.address).getHost()))
        .as("its place is free")
        .isEmpty();
    machine.release.countDown();
  }

  @Test
  void caddyIsStartedAgainAfterAKill() throws Exception {
    Machine machine = new Machine(WALLET, "again", "", "own");
    ProcessHandle.current()
        .children()
        .filter(
            child -> child.info().commandLine().orElse("").contains(files.caddyfile().toString()))
        .forEach(ProcessHandle::destroyForcibly);
    until(() -> !caddy.health().isUp());
    ServiceNames names =
        directory.find(URI.create(machine.address).getHost()).orElseThrow().names();
    Duration _ = names.checkCertificates(List.of());
    assertThat(names.warnings(List.of())).singleElement().asString().contains("has no certificate");

    caddy.restartIfEnded();

    Duration _ = names.checkCertificates(List.of());
    assertThat(names.warnings(List.of())).isEmpty();
    assertThat(curl("-i", "http://" + names.host() + ":" + config.httpPort() + "/a"))
        .contains(machine.address + "/a")
        .endsWith("[308]");
    assertThat(curl(machine.address)).endsWith("[200]");
  }

  @Test
  void aWildcardCertificateServesEveryName() throws Exception {
    String file = folder.resolve("wildcard.pem").toString();
    Process openssl =
        new ProcessBuilder(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=services",
                "-addext",
                "subjectAltName=DNS:*.apps.localhost",
                "-keyout",
                file + ".key",
                "-out",
                file)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertThat(openssl.waitFor()).isZero();
    ServicesConfig other = config("apps.localhost", Optional.of(Path.of(file)));
    String host = URI.create(new Machine(WALLET, "wildcard", TOKEN, "own").address).getHost();

    try (ServiceFiles own = new ServiceFiles(folder.resolve("other"));
        Gate gate = new Gate(directory);
        CaddyProcess _ = new CaddyProcess(other, own, gate)) {
      assertThat(curl("--cacert", file, other.addressOf(host))).endsWith("[401]");
      assertThat(curl("--cacert", file, "-H", "Assay-Token: " + TOKEN, other.addressOf(host)))
          .startsWith("own ");
      assertThat(certificateHealthIn(other, 20).isUp()).isTrue();
      assertThat(certificateHealthIn(other, 26).toString())
          .contains("Renew services.certificateFile");
    }
  }

  /** openssl's certificate lasts 30 days. */
  private static HealthReading certificateHealthIn(ServicesConfig settings, int days)
      throws IOException {
    try (RelayServer relay = new RelayServer(certificate, "127.0.0.1", 0);
        ServiceDirectory empty = directory(settings, relay)) {
      var watch = new CertificateWatch(empty, () -> Instant.now().plus(Duration.ofDays(days)));
      watch.refresh();
      return watch.health();
    }
  }

  @Test
  void servicesNeedADomainOfTheirOwn() throws IOException {
    ServicesConfig below = config("apps.example.co.uk", Optional.empty());

    assertThatThrownBy(() -> below.requireApartFrom("api.example.co.uk"))
        .hasMessageContaining("both belong to example.co.uk");
    assertThatThrownBy(() -> below.requireApartFrom("example.co.uk"))
        .hasMessageContaining("another domain");
    List.of("api.other.co.uk", "127.0.0.1", "[::1]", "localhost").forEach(below::requireApartFrom);
  }

  @Test
  void twoCoordinatorsTogetherFitAnAgentAndOneRelay() {
    ConnectionPool pool = new ConnectionPool(256);
    pool.shareWith(1);

    assertThat(IntStream.range(0, 300).filter(_ -> pool.take("one")).count()).isEqualTo(255);
    assertThat(IntStream.range(0, 5_000).filter(i -> pool.take("other-" + i)).count())
        .isEqualTo(ConnectionPool.ALL_MAX / 2 - 255);
  }

  @Test
  void busyServicesLeaveConnectionsForTheOthers() {
    ConnectionPool pool = new ConnectionPool(ServiceTerms.CONNECTIONS_MAX);
    long taken = IntStream.range(0, 5_000).filter(i -> pool.take("busy-" + i % 4)).count();

    assertThat(taken).isEqualTo(ConnectionPool.SHARED_MAX);
    assertThat(IntStream.range(0, 100).filter(_ -> pool.take("new")).count())
        .isEqualTo(ConnectionPool.FEW);
  }
}
