package network.assay.oracle.node.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.telemetry.RemoteInputs;
import network.assay.oracle.node.config.OracleConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer that gives the same response on every route. */
class FaultyPeerTest {
  private static final Address PEER = Batches.key("peer").address();

  private final AtomicInteger requests = new AtomicInteger();
  private HttpServer server;
  private volatile int status = 200;
  private volatile String body = "busy";

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private HttpPeers peers(Duration inputsTimeout) {
    var address = new OracleConfig.Listen("127.0.0.1", server.getAddress().getPort());
    return new HttpPeers(Map::of, List.of(new OracleConfig.Peer(PEER, address)), inputsTimeout);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"hours\":[null]}",
        "{\"hours\":[{\"hour\":1}]}",
        "{\"hours\":null}",
        "null",
        ""
      })
  void junkCountsAsNoResponse(String junk) {
    body = junk;
    try (HttpPeers peers = peers(Duration.ofSeconds(30))) {
      assertThat(peers.hours()).isEmpty();
      assertThat(peers.signatures(List.of(PEER), Bytes32.ZERO)).isEmpty();
      assertThat(peers.inputs(Map.of(PEER, List.of(Bytes32.ZERO)))).containsEntry(PEER, Map.of());
      assertThat(peers.at(peers.urls().get(PEER)).accepted(0)).isEmpty();
    }
  }

  @Test
  void aParserThatThrowsCountsAsNoResponse() {
    body = "\0\0\0\1x";
    try (HttpPeers peers = peers(Duration.ofSeconds(30))) {
      URI url = peers.urls().get(PEER);
      RemoteInputs inputs = new RemoteInputs(peers.http(), () -> List.of(url));

      assertThat(peers.http().get(url, "/hours", bytes -> bytes[99])).isEmpty();
      assertThat(inputs.fetch(List.of(Bytes32.ZERO), (_, bytes) -> bytes[99] == 0)).isEmpty();
    }
  }

  @Test
  void aSlowPeerHasOneDeadlineAndIsThenLeftOut() {
    status = 429;
    try (HttpPeers peers = peers(Duration.ofSeconds(2))) {
      for (int round = 0; round < 3; round++) {
        assertThat(peers.inputs(Map.of(PEER, List.of(Bytes32.ZERO)))).containsEntry(PEER, Map.of());
      }
    }

    assertThat(requests.get()).as("one request and one retry").isLessThanOrEqualTo(2);
  }
}
