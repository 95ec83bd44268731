package network.assay.agent.runtime.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.ContainerSecrets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pulls images from registries on loopback, and runs them with podman. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RegistryTest {
  private Path folder = Path.of("unset");
  private ContainerHome home = new ContainerHome(folder, "0".repeat(16), List.of(), 1, 1);
  private Sandbox sandbox = new NoSandbox();

  @BeforeAll
  void open(@TempDir Path temporary) throws Exception {
    folder = temporary;
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    home = ContainerHome.open(folder.resolve("state"), List.of(), 64 << 20, 256 << 20);
    sandbox = Sandboxes.byName("podman", home);
    Assumptions.assumeTrue(sandbox.unfit().isEmpty(), "SKIPPED: " + sandbox.unfit().orElse(""));
  }

  @AfterAll
  void close() throws Exception {
    if (sandbox.unfit().isEmpty()) {
      Sandboxes.dropImages(home);
      Sandboxes.removeTraces(home);
    }
  }

  private ContainerOutcome run(ContainerSpec spec) throws Exception {
    return sandbox.run(spec, Sandbox.InputSource.none());
  }

  private String printed(ContainerSpec spec) throws Exception {
    ContainerOutcome outcome = run(spec);
    assertThat(outcome.succeeded()).as(outcome.detail()).isTrue();
    try (InputStream in = sandbox.log(spec.run())) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static RunOptions login(String login) {
    return new RunOptions(Set.of(), Map.of(ContainerSecrets.REGISTRY_LOGIN, login));
  }

  @ParameterizedTest
  @EnumSource(MadeImage.Format.class)
  void aPrivateImageRunsOnlyForJobsWithItsLoginEvenOnceCached(MadeImage.Format format)
      throws Exception {
    MadeImage image = MadeImage.of(format, "private " + format);
    try (DockerRegistry registry = DockerRegistry.start(folder.resolve(format.name()))) {
      String name = registry.push("team/app", image);
      assertThat(run(image.pulled(name)).detail()).contains("needs a registry login");
      assertThat(printed(image.pulled(name).withOptions(login(DockerRegistry.LOGIN))))
          .isEqualTo("entry default\n");
      assertThat(run(image.pulled(name)).reason()).isEqualTo(EndReason.IMAGE_MISSING);
      assertThat(run(image.pulled(name).withOptions(login("me:wrong"))).detail())
          .contains("rejected the login")
          .doesNotContain("me:wrong");
      ContainerSpec again = image.pulled(name, "cat", MadeImage.FILE);
      assertThat(printed(again.withOptions(login(DockerRegistry.LOGIN))))
          .isEqualTo("private " + format);
    }
    assertThat(home.state().resolve("staged")).isEmptyDirectory();
  }

  private static HttpServer serve(HttpHandler handler) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/v2/", handler);
    server.start();
    return server;
  }

  private static String name(HttpServer server) {
    return "127.0.0.1:" + server.getAddress().getPort() + "/app";
  }

  private static byte[] requested(MadeImage image, HttpExchange exchange) {
    String path = exchange.getRequestURI().getPath();
    return Objects.requireNonNull(image.parts().get(path.substring(path.indexOf("sha256:"))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBrokenDownloadResumes(boolean supportsRanges) throws Exception {
    MadeImage image = MadeImage.of(MadeImage.Format.OCI_ZSTD, "resumed " + supportsRanges);
    List<String> ranges = new CopyOnWriteArrayList<>();
    HttpServer server =
        serve(exchange -> {
          byte[] body = requested(image, exchange);
          String range = exchange.getRequestHeaders().getFirst("Range");
          int from = range != null && supportsRanges ? 100_000 : 0;
          int to = range == null ? Math.min(body.length, 100_000) : body.length;
          ranges.addAll(range == null ? List.of() : List.of(range));
          try (exchange) {
            exchange.sendResponseHeaders(from == 0 ? 200 : 206, 0);
            exchange.getResponseBody().write(body, from, to - from);
          }
        });
    try {
      assertThat(printed(image.pulled(name(server)))).isEqualTo("entry default\n");
      assertThat(ranges).containsExactly("bytes=100000-");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aSlowDownloadShowsProgressHoldsNoOtherJobAndCanBeStopped() throws Exception {
    MadeImage slow = MadeImage.of(MadeImage.Format.OCI_ZSTD, "slow");
    MadeImage quick = MadeImage.of(MadeImage.Format.OCI_ZSTD, "quick");
    HttpServer dripping = serve(exchange -> send(exchange, requested(slow, exchange), true));
    HttpServer healthy = serve(exchange -> send(exchange, requested(quick, exchange), false));
    ContainerSpec spec = slow.pulled(name(dripping));
    FutureTask<ContainerOutcome> outcome = new FutureTask<>(() -> run(spec));
    try {
      Thread.ofVirtual().start(outcome);
      await("half of the download")
          .atMost(Duration.ofMinutes(2))
          .until(
              () -> sandbox.staging(spec.run()).orElse("").matches("Downloading.* (45|50)% of .*"));
      assertThat(printed(quick.pulled(name(healthy)))).isEqualTo("entry default\n");
      sandbox.end(spec.run());
      assertThat(outcome.get().reason()).isEqualTo(EndReason.KILLED);
      assertThat(outcome.get().wallMs()).isZero();
      assertThat(sandbox.staging(spec.run())).isEmpty();
    } finally {
      dripping.stop(0);
      healthy.stop(0);
    }
  }

  /** With {@code drip}, the second half of a large body arrives one byte at a time. */
  private static void send(HttpExchange exchange, byte[] body, boolean drip) throws IOException {
    int first = drip && body.length > 100_000 ? body.length / 2 : body.length;
    try (exchange) {
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body, 0, first);
      for (int at = first; at < body.length; at++) {
        exchange.getResponseBody().write(body[at]);
        exchange.getResponseBody().flush();
        Thread.sleep(20);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
