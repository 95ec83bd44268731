package network.assay.agent.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.runtime.image.Registry;
import network.assay.agent.runtime.image.StagingProgress;
import network.assay.contracts.protocol.image.ImageManifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The registry and the proxy are on loopback. */
class RegistrySettingsTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final byte[] BLOB = "0123456789".getBytes(UTF_8);
  private static final byte[] MANIFEST =
      """
      {"schemaVersion":2,"config":{"mediaType":"application/vnd.oci.image.config.v1+json","digest":"%1$s","size":10},
       "layers":[{"mediaType":"application/vnd.oci.image.layer.v1.tar","digest":"%1$s","size":10}]}\
      """
          .formatted(ImageManifest.digestOf(BLOB))
          .getBytes(UTF_8);

  @TempDir Path folder;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<HttpServer> servers = new ArrayList<>();
  private volatile String retryAfter = "0";

  /** Refuses the first request, and ends each download after two bytes. */
  private int serve(HttpServer server) {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestURI().getPath());
            exchange.getResponseHeaders().add("Retry-After", retryAfter);
            int from =
                Integer.parseInt(
                    ("0" + exchange.getRequestHeaders().getFirst("Range")).replaceAll("\\D", ""));
            exchange.sendResponseHeaders(requests.size() == 1 ? 429 : from == 0 ? 200 : 206, 0);
            exchange
                .getResponseBody()
                .write(
                    requests.getLast().contains("manifests")
                        ? MANIFEST
                        : Arrays.copyOfRange(BLOB, from, from + 2));
          }
        });
    server.start();
    servers.add(server);
    return server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  private static Registry registry(
      String name, RegistrySettings settings, Map<String, String> environment) {
    return new Registry(
        name,
        new ImageDigest(ImageManifest.digestOf(MANIFEST)),
        Optional.empty(),
        new StagingProgress(),
        settings.rules(environment));
  }

  @Test
  void aPrivateRegistryIsContactedOnlyIfAllowedOrTheMirror() throws Exception {
    String host = "127.0.0.1:" + serve(HttpServer.create(ANY_PORT, 0));
    assertThatThrownBy(
            registry(
                    host + "/app",
                    new RegistrySettings(Optional.empty(), true, List.of("127.0.0.1")),
                    Map.of())
                ::manifest)
        .hasMessageContaining("only from public");
    assertThat(requests).isEmpty();
    assertThat(
            registry(
                    host + "/app",
                    new RegistrySettings(Optional.empty(), true, List.of(host)),
                    Map.of())
                .manifest()
                .layers())
        .hasSize(1);
    assertThat(
            registry(
                    "busybox",
                    new RegistrySettings(Optional.of(host + "/hub"), true, List.of()),
                    Map.of("HTTPS_PROXY", host))
                .manifest()
                .layers())
        .hasSize(1);
    assertThat(requests.getLast()).startsWith("/v2/hub/library/busybox/");
  }

  @Test
  void aLongRateLimitIsNamedAndNotRetried() throws Exception {
    retryAfter = "21600";
    assertThatThrownBy(
            registry(
                    "127.0.0.1:" + serve(HttpServer.create(ANY_PORT, 0)) + "/app",
                    RegistrySettings.ANY,
                    Map.of())
                ::manifest)
        .hasMessageContaining("21600 s");
    assertThat(requests).hasSize(1);
  }

  @Test
  void pullsOverHttpsThroughAProxyForAsLongAsItProgresses() throws Exception {
    int port = serve(secureServer());
    // A redirect, because a registry on loopback is itself reached without TLS.
    HttpServer front =
        HttpServer.create(
            ANY_PORT,
            0,
            "/",
            exchange -> {
              try (exchange) {
                exchange
                    .getResponseHeaders()
                    .add("Location", "https://127.0.0.1:" + port + exchange.getRequestURI());
                exchange.sendResponseHeaders(307, -1);
              }
            });
    front.start();
    servers.add(front);
    AtomicInteger tunnels = new AtomicInteger();
    try (ServerSocket proxy = new ServerSocket(0, 0, ANY_PORT.getAddress())) {
      var _ =
          Executors.newVirtualThreadPerTaskExecutor()
              .submit(() -> {
                while (true) {
                  tunnel(proxy.accept(), port);
                  tunnels.incrementAndGet();
                }
              });
      String name = "127.0.0.1:" + front.getAddress().getPort() + "/app";
      assertThatThrownBy(registry(name, RegistrySettings.ANY, Map.of())::manifest)
          .hasMessageContaining("PKIX");
      Registry registry =
          registry(
              name,
              RegistrySettings.ANY,
              Map.of(
                  "HTTPS_PROXY",
                  "127.0.0.1:" + proxy.getLocalPort(),
                  "SSL_CERT_FILE",
                  folder.resolve("root.der").toString()));
      Path blobs = Files.createDirectories(folder.resolve("blobs/sha256"));
      registry.pull(registry.manifest(), folder);
      assertThat(blobs.resolve(ImageManifest.digestOf(BLOB).substring(7))).hasBinaryContent(BLOB);
      assertThat(tunnels).hasPositiveValue();
    }
  }

  private static void tunnel(Socket client, int port) throws IOException {
    assertThat(
            new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList()
                .getFirst())
        .startsWith("CONNECT 127.0.0.1:" + port);
    client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
    Socket server = new Socket(ANY_PORT.getAddress(), port);
    Map.of(client, server, server, client)
        .forEach((from, to) ->
            Thread.startVirtualThread(
                new FutureTask<>(() -> {
                  try (to) {
                    return from.getInputStream().transferTo(to.getOutputStream());
                  }
                })));
  }

  private HttpsServer secureServer() throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "-genkeypair -keyalg EC -dname CN=test -ext san=ip:127.0.0.1 -keystore keys -storepass unused"
                    .split(" ")));
    command.addFirst(System.getProperty("java.home") + "/bin/keytool");
    assertThat(new ProcessBuilder(command).directory(folder.toFile()).start().waitFor()).isZero();
    KeyStore store = KeyStore.getInstance(folder.resolve("keys").toFile(), "unused".toCharArray());
    Files.write(folder.resolve("root.der"), store.getCertificate("mykey").getEncoded());
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, "unused".toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create(ANY_PORT, 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    return server;
  }
}
