package network.assay.coordinator.app.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.http.HttpServletRequest;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.spring.ServiceApplication;
import network.assay.coordinator.app.json.RequestBodies;
import network.assay.coordinator.app.uploads.Payers;
import network.assay.coordinator.app.uploads.Upload;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;

/** The limits on a real web server. */
@Tag("integration")
class LimitFilterTest {
  private static final String CHAT = "/v1/chat/completions";
  private static final Payers PAYERS =
      request -> Optional.of(Address.ZERO).filter(_ -> "signed".equals(request.getQueryString()));
  private final HttpClient http = HttpClient.newHttpClient();
  private final Routes routes = new Routes();
  private final AtomicLong nowMs = new AtomicLong();
  private int port;

  @Controller
  static final class Routes {
    final Semaphore entered = new Semaphore(0);
    final CountDownLatch release = new CountDownLatch(1);

    @GetMapping("/caller")
    ResponseEntity<Void> caller(HttpServletRequest request) {
      return ResponseEntity.ok()
          .header("Caller", request.getRemoteAddr())
          .header("Url", request.getRequestURL().toString())
          .build();
    }

    /** Reads the body, and refuses it as a full device does. */
    @PostMapping("/v1/**")
    ResponseEntity<Void> upload(HttpServletRequest request) {
      entered.release();
      try {
        var _ = RequestBodies.bytes(request, 1_000_000);
      } catch (RequestRefused refused) {
        return ResponseEntity.status(refused.status()).build();
      }
      if ("x402".equals(request.getQueryString())) {
        Upload.of(request).paidBy(Address.ZERO);
      }
      return ResponseEntity.status(503).build();
    }

    @GetMapping("/v1/health")
    ResponseEntity<Void> health() {
      return ResponseEntity.ok().build();
    }

    @GetMapping("/v1/**")
    ResponseEntity<Void> answer(HttpServletRequest request) throws InterruptedException {
      try {
        var _ = RequestBodies.bytes(request, 0);
      } catch (RequestRefused refused) {
        return ResponseEntity.status(refused.status()).build();
      }
      if ("hold".equals(request.getQueryString())) {
        entered.release();
        release.await();
      }
      return ResponseEntity.status("unpaid".equals(request.getQueryString()) ? 402 : 200).build();
    }
  }

  @Test
  void streamsLeaveRoomForOrdersAndHealthChecks() throws InterruptedException {
    try (var _ = start(0);
        http) {
      // With eight connections, an address has only two uploads at a time.
      List<CompletableFuture<HttpResponse<Void>>> streams = new ArrayList<>();
      while (streams.size() < 7) {
        streams.add(get(CHAT + "?hold"));
        routes.entered.acquire();
      }
      var statuses = Stream.of(CHAT, "/v1/orders", "/v1/health").map(this::status).toList();
      routes.release.countDown();
      assertThat(statuses).containsExactly(503, 200, 200);
      assertThat(streams).allMatch(stream -> stream.join().statusCode() == 200);
    }
  }

  @Test
  void stalledUploadsOfManyAddressesTakeNoStream() throws Exception {
    try (var _ = start(600, "127.0.0.1");
        http) {
      List<Socket> stalled = new ArrayList<>();
      for (int i = 0; i < 7; i++) {
        stalled.add(new Socket(InetAddress.getLoopbackAddress(), port));
        String headers =
            "POST %s HTTP/1.0\r\nX-Forwarded-For: 192.0.2.%d\r\nContent-Length: 2\r\n\r\n"
                .formatted(CHAT, i);
        stalled.getLast().getOutputStream().write(headers.getBytes(UTF_8));
      }
      routes.entered.acquire(7);
      int paid = status(CHAT + "?signed");
      for (Socket socket : stalled) {
        socket.close();
      }
      assertThat(paid).isEqualTo(200);
    }
  }

  @Test
  void unpaidQuotesCountAgainstAnAddressAndPaidRequestsDoNot() {
    try (var _ = start(3);
        http) {
      assertThat(Stream.generate(() -> status(CHAT)).limit(10)).containsOnly(200);
      assertThat(Stream.generate(() -> status(CHAT + "?unpaid")).limit(10))
          .startsWith(402)
          .endsWith(429);
      assertThat(get("/v1/orders").join().headers().firstValue("Retry-After")).isPresent();
      assertThat(status("/v1/health")).isEqualTo(200);
      nowMs.addAndGet(600_000);
      assertThat(status("/v1/orders")).isEqualTo(200);
    }
  }

  @Test
  void routesSeeTheClientsUrlAndTheProxysAddress() throws Exception {
    try (var _ = start(0, "127.0.0.1");
        http) {
      HttpHeaders seen = forward("https");
      assertThat(seen.firstValue("Caller")).contains("127.0.0.1");
      assertThat(seen.firstValue("Url")).contains("https://127.0.0.1:" + port + "/caller");
    }
  }

  @Test
  void aClientCannotChooseAnotherScheme() throws Exception {
    try (var _ = start(0);
        http) {
      HttpHeaders seen = forward("javascript");
      assertThat(seen.firstValue("Url")).contains("http://127.0.0.1:" + port + "/caller");
    }
  }

  @Test
  void refusalsOfPaidRequestsAndTokenCountsLeaveTheRateForOtherRoutes() {
    try (var _ = start(6);
        http) {
      assertThat(Stream.generate(() -> post(CHAT + "?signed")).limit(5)).containsOnly(503);
      assertThat(Stream.generate(() -> post(CHAT + "?x402")).limit(5)).containsOnly(503);
      assertThat(Stream.generate(() -> post("/v1/inference/count")).limit(2)).endsWith(429);
      assertThat(status("/v1/inference/offers")).isEqualTo(200);
    }
  }

  @Test
  void aPaidRequestPassesAlthoughItsAddressIsRateLimited() {
    try (var _ = start(6);
        http) {
      assertThat(Stream.generate(() -> post(CHAT)).limit(2)).endsWith(429);
      assertThat(status(CHAT + "?signed")).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @CsvSource({"120000, 503", "120001, 408"})
  void anUploadHasTwoMinutes(long elapsedMs, String status) throws Exception {
    try (var _ = start(0);
        var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket
          .getOutputStream()
          .write("POST /v1/quotes HTTP/1.0\r\nContent-Length: 2\r\n\r\n{".getBytes(UTF_8));
      routes.entered.acquire();
      nowMs.addAndGet(elapsedMs);
      socket.getOutputStream().write('}');
      assertThat(socket.getInputStream()).asString(UTF_8).startsWith("HTTP/1.1 " + status);
    }
  }

  private int post(String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[30_000]))
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.discarding()).join().statusCode();
  }

  private HttpHeaders forward(String scheme) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/caller"))
            .header("X-Forwarded-For", "192.0.2.1")
            .header("X-Forwarded-Proto", scheme)
            .build();
    return http.send(request, HttpResponse.BodyHandlers.discarding()).headers();
  }

  private ConfigurableApplicationContext start(int perMinute, String... proxies) {
    var server =
        new ServiceApplication("coordinator")
            .singleton(routes)
            .singleton(
                new LimitFilter(
                    new HttpLimits(8, 0, 4, perMinute, List.of(proxies)), PAYERS, nowMs::get))
            .run();
    port = server.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    return server;
  }

  private int status(String path) {
    return get(path).join().statusCode();
  }

  private CompletableFuture<HttpResponse<Void>> get(String path) {
    return http.sendAsync(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
        HttpResponse.BodyHandlers.discarding());
  }
}
