package network.assay.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.StoredFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of some size to and from a server that breaks off, and may lie. */
class LargeTransfersTest {
  private static final int BREAK_AFTER = 400_000;

  private final byte[] content = new byte[1_000_000];
  private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();
  @TempDir private Path folder;
  private HttpServer server;
  private InputFiles.Large large;
  private LargeTransfers transfers;
  private boolean lies;
  private int partsToDrop;

  @BeforeEach
  void start() throws IOException {
    new Random(8).nextBytes(content);
    Path file = Files.write(folder.resolve("large"), content);
    Path small = Files.writeString(folder.resolve("small"), "abc");
    InputFiles files = InputFiles.of(new TreeMap<>(java.util.Map.of("a", file, "b", small)));
    assertThat(files.input().files().keySet()).containsExactly("b");
    large = files.large().values().iterator().next();
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/v1/uploads", this::take);
    server.createContext("/v1/jobs", this::give);
    server.start();
    transfers =
        new LargeTransfers(http, URI.create("http://127.0.0.1:" + server.getAddress().getPort()));
  }

  @AfterEach
  void stop() {
    server.stop(0);
    http.close();
  }

  @Test
  void aRequestWaitsForItsOwnTimeout() {
    server.createContext(
        "/v1/model-files",
        exchange -> {
          LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
          exchange.sendResponseHeaders(200, 2);
          exchange.getResponseBody().write("{}".getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    var body = CoordinatorApi.JSON.createObjectNode();
    try (CoordinatorApi api =
        new CoordinatorApi(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))) {
      assertThatThrownBy(() -> api.post("/v1/model-files/a", body, Duration.ofMillis(50)))
          .hasMessageContaining("timed out");
      assertThat(api.post("/v1/model-files/a", body, Duration.ofMinutes(1)).isObject()).isTrue();
    }
  }

  /** Takes so much of a part, and hangs up. */
  private void take(HttpExchange exchange) throws IOException {
    asked.add(exchange.getRequestMethod() + " " + kept.size());
    assertThat(exchange.getRequestHeaders().getFirst("authorization")).startsWith("Assay 0x");
    if (exchange.getRequestMethod().equals("PUT") && partsToDrop-- > 0) {
      exchange.close();
      return;
    }
    if (exchange.getRequestMethod().equals("PUT")) {
      assertThat(exchange.getRequestURI().getQuery()).endsWith("&from=" + kept.size());
      try (InputStream in = exchange.getRequestBody()) {
        kept.writeBytes(in.readNBytes(BREAK_AFTER));
        if (in.read() >= 0) {
          exchange.close();
          return;
        }
      }
    }
    byte[] answer = "{\"received\":%d}".formatted(kept.size()).getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(200, answer.length);
    exchange.getResponseBody().write(answer);
    exchange.close();
  }

  private void give(HttpExchange exchange) throws IOException {
    String range = exchange.getRequestHeaders().getFirst("range");
    asked.add(range);
    int from = Integer.parseInt(range.substring(6, range.length() - 1));
    byte[] all = kept.toByteArray();
    if (lies) {
      kept.reset();
      kept.writeBytes(new byte[all.length]);
    }
    exchange.sendResponseHeaders(206, all.length - from);
    exchange
        .getResponseBody()
        .write(Arrays.copyOfRange(all, from, Math.min(all.length, from + BREAK_AFTER)));
    exchange.getResponseBody().flush();
    exchange.close();
  }

  private void send() {
    Secp256k1.PrivateKey key = Secp256k1.PrivateKey.of(Keccak.hashUtf8("consumer").toArray());
    transfers.send(large, Address.ZERO, KeySigner.of(key));
  }

  @Test
  void aPartThatWasLostWholeIsSentAgain() {
    partsToDrop = 1;

    send();

    assertThat(ContentRoot.of(kept.toByteArray())).isEqualTo(large.stored().sealedRoot());
  }

  @Test
  void goesUpAndComesBackOverBreaks() throws IOException {
    send();
    StoredFile file = large.stored();
    assertThat(ContentRoot.of(kept.toByteArray())).isEqualTo(file.sealedRoot());
    assertThat(asked).first().isEqualTo("POST 0");
    assertThat(asked).contains("PUT 400000").hasSizeGreaterThan(3);
    asked.clear();
    Path sealed = transfers.fetch("7", file, folder.resolve("fetched"));
    int requests = asked.size();
    assertThat(requests).as("%s", asked).isGreaterThan(2);
    try (InputStream in = LargeTransfers.open(sealed, file)) {
      assertThat(in.readAllBytes()).isEqualTo(content);
    }
    Path _ = transfers.fetch("7", file, folder.resolve("fetched"));
    assertThat(asked).as("what is here is not fetched again").hasSize(requests);
  }

  @Test
  void whatWasNotSealedSoIsNotKept() {
    send();
    lies = true;
    assertThatThrownBy(() -> transfers.fetch("7", large.stored(), folder.resolve("fetched")))
        .isInstanceOfSatisfying(
            ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("BAD_RESULT"));
    assertThat(folder.resolve("fetched")).isEmptyDirectory();
  }
}
