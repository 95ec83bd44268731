package network.assay.agent.runtime.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.proxy.EgressPolicy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A container with a list of hosts reaches these and nothing else: real servers, real sandboxes.
 */
@Tag("integration")
class EgressTest {
  /** Every name is this machine's loopback; the operator allows the first server's port alone. */
  private static final EgressPolicy.Resolver RESOLVER =
      host -> List.of(InetAddress.getByName(host.endsWith(".test") ? "127.0.0.1" : host));

  @TempDir Path folder = Path.of("unset");

  private int port;
  private int closedPort;
  private List<HttpServer> servers = List.of();

  @BeforeEach
  void serve() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    servers = List.of(server(), server());
    port = servers.getFirst().getAddress().getPort();
    closedPort = servers.getLast().getAddress().getPort();
  }

  private static HttpServer server() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 8);
    server.createContext(
        "/",
        exchange -> {
          boolean much = exchange.getRequestURI().getPath().equals("/much");
          byte[] body = much ? new byte[4 << 20] : "served".getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    return server;
  }

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  /** Each line says what one way out gave. */
  private String script() {
    return """
    say() { echo "$1=$(tail -n 1 | tr -d '\\r')"; }
    ask() { printf "$1" | nc -w 5 127.0.0.1 3128 | say "$2"; }
    ask 'GET http://good.test:PORT/a HTTP/1.1\\r\\n\\r\\n' proxied
    printf 'GET / HTTP/1.0\\r\\n\\r\\n' | nc -w 5 good.test PORT | say plain
    ask 'CONNECT good.test:PORT HTTP/1.1\\r\\n\\r\\nGET / HTTP/1.0\\r\\n\\r\\n' tunnel
    ask 'GET http://good.test:CLOSED/ HTTP/1.1\\r\\n\\r\\n' unlisted
    ask 'GET http://back.test:CLOSED/ HTTP/1.1\\r\\n\\r\\n' rebound
    ask 'GET http://127.0.0.2/ HTTP/1.1\\r\\n\\r\\n' literal
    nc -w 5 back.test CLOSED </dev/null 2>/dev/null | say reboundplain
    echo "env=$http_proxy $HTTPS_PROXY"
    nc -w 2 127.0.0.1 CLOSED </dev/null 2>/dev/null | say host
    tail -n +2 /proc/net/route
    exit 7
    """
        .replace("PORT", Integer.toString(port))
        .replace("CLOSED", Integer.toString(closedPort));
  }

  @ParameterizedTest
  @ValueSource(strings = {"podman", "bubblewrap"})
  void onlyWhatIsListedIsReached(String engine) throws Exception {
    ImageDigest image = TestImage.busybox(folder.resolve("images/busybox"));
    ContainerHome home =
        ContainerHome.open(
            folder.resolve("state"), List.of(folder.resolve("images")), 64 << 20, 256 << 20);
    EgressPolicy policy = new EgressPolicy(4, 1 << 20, Set.of("127.0.0.1:" + port), RESOLVER);
    Sandbox sandbox = Sandboxes.byName(engine, home, Optional.of(policy));
    Assumptions.assumeTrue(
        sandbox.unfit().isEmpty(), () -> "SKIPPED: " + sandbox.unfit().orElse(""));
    try {
      ContainerSpec spec = spec(image, "out", script());
      ContainerOutcome outcome = sandbox.run(spec, Sandbox.InputSource.none());
      assertThat(lines(sandbox, spec))
          .containsExactlyInAnyOrderEntriesOf(
              Map.of(
                  "proxied", "served",
                  "plain", "served",
                  "tunnel", "served",
                  "unlisted", "good.test:" + closedPort + " (not listed by the job)",
                  "rebound", "back.test:" + closedPort + PRIVATE,
                  "literal", "127.0.0.2:80" + PRIVATE,
                  "reboundplain", "",
                  "env", "http://127.0.0.1:3128 http://127.0.0.1:3128",
                  "host", ""));
      assertThat(outcome.exitCode()).hasValue(7);
      assertThat(outcome.detail())
          .startsWith("the container ended with exit code 7; 4 connections were refused: ")
          .contains("back.test:" + closedPort, "127.0.0.2:80");
      isUsedUp(
          sandbox,
          spec(
              image,
              "much",
              "printf 'GET /much HTTP/1.0\\r\\n\\r\\n' | nc -w 5 good.test %d | wc -c"
                  .formatted(port)));
      isReached(sandbox, image);
    } finally {
      sandbox.sweep(Set.of());
      if (engine.equals("podman")) {
        Sandboxes.dropImages(home);
      }
      Sandboxes.removeTraces(home);
    }
  }

  private static final String PRIVATE = " (its addresses are private, or this machine's own)";

  /** Below those that systems give to outgoing connections, one of which could take it. */
  private static int freePort() {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(10_000, 20_000);
      try (ServerSocket _ = new ServerSocket(port)) {
        return port;
      } catch (IOException taken) {
        // another one
      }
    }
  }

  /** From outside, by the one port that leads in. */
  private static void isReached(Sandbox sandbox, ImageDigest image) throws Exception {
    int outside = freePort();
    ContainerSpec spec =
        ContainerSpec.of(
                new RunId("served"),
                image,
                ContainerLimits.small().withTimeMs(30_000),
                "/bin/sh",
                "-c",
                "echo from inside | nc -l -p 8000")
            .withServe(new TreeMap<>(Map.of(8000, outside)));
    FutureTask<ContainerOutcome> run =
        new FutureTask<>(() -> sandbox.run(spec, Sandbox.InputSource.none()));
    Thread _ = Thread.ofVirtual().start(run);
    String answer =
        await("an answer on the container's port")
            .atMost(Duration.ofMinutes(3))
            .pollInterval(Duration.ofMillis(20))
            .until(() -> readPort(outside), text -> !text.isEmpty() || run.isDone());
    assertThat(answer).isEqualTo("from inside\n");
    assertThat(run.get().succeeded()).as(run.get().toString()).isTrue();
    assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), outside).close())
        .as("nothing listens after the end")
        .isInstanceOf(IOException.class);
  }

  private static void isUsedUp(Sandbox sandbox, ContainerSpec spec) throws Exception {
    ContainerOutcome outcome = sandbox.run(spec, Sandbox.InputSource.none());
    assertThat(outcome.reason()).isEqualTo(EndReason.EXITED);
    assertThat(outcome.detail()).contains("its traffic was used up");
  }

  private ContainerSpec spec(ImageDigest image, String run, String script) {
    return ContainerSpec.of(new RunId(run), image, ContainerLimits.small(), "/bin/sh", "-c", script)
        .withNetwork(
            new NetworkRule.Egress(
                List.of("good.test:" + port, "back.test:" + closedPort, "127.0.0.2:80")));
  }

  private static Map<String, String> lines(Sandbox sandbox, ContainerSpec spec) throws Exception {
    Map<String, String> lines = new TreeMap<>();
    try (InputStream log = sandbox.log(spec.run())) {
      for (String line : new String(log.readAllBytes(), UTF_8).lines().toList()) {
        String[] parts = line.split("=", 2);
        lines.put(parts[0], parts.length > 1 ? parts[1] : "?");
      }
    }
    return lines;
  }

  /** Empty while nothing answers on the port. */
  private static String readPort(int port) {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return new String(client.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException notYet) {
      return "";
    }
  }
}
