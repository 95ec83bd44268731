package network.assay.contracts.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.contracts.client.internal.LogArchive;
import network.assay.contracts.protocol.Address;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A made-up chain with one log in every 50,000th block. */
class LogArchiveTest {
  private static final LogFilter FILTER = LogFilter.of(List.of(Address.ZERO));
  private static final String HASH = "0x" + "11".repeat(32);

  @TempDir Path folder;
  private final AtomicInteger queries = new AtomicInteger();
  private final List<Long> found = new ArrayList<>();
  private volatile long head = 303_000;
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aRestartSearchesOnlyWhatWasNotFinalOrIsDamaged() throws IOException {
    assertThat(restart()).isEqualTo(200_001);
    assertThat(found).containsExactly(50_000L, 100_000L, 150_000L, 200_000L);

    assertThat(restart()).isEqualTo(200_001);
    assertThat(found).hasSize(4);
    assertThat(queries).hasValue(0);

    try (Stream<Path> files = Files.walk(folder)) {
      Files.writeString(files.filter(Files::isRegularFile).findFirst().orElseThrow(), "[{");
    }
    assertThat(restart()).isEqualTo(200_001);
    assertThat(found).containsExactly(50_000L, 100_000L, 150_000L, 200_000L);
    assertThat(queries).as("one file, in growing ranges").hasValue(4);
  }

  @Test
  void anotherEndpointIsNotGivenTheAnswersOfTheFirst() throws IOException {
    restart();
    stop();
    start();
    assertThat(restart()).isEqualTo(200_001);
    assertThat(queries).hasPositiveValue();
  }

  @Test
  void aLongRunKeepsItsPosition() {
    try (RpcEndpoints rpc = open()) {
      LogArchive archive = archive(rpc);
      var _ = archive.replay(FILTER, 1, head, _ -> {});
      head = 520_000;
      archive.keepUp();
    }
    assertThat(restart()).isEqualTo(500_001);
    assertThat(found).hasSize(10);
    assertThat(queries).hasValue(0);
  }

  private long restart() {
    found.clear();
    queries.set(0);
    try (RpcEndpoints rpc = open()) {
      return archive(rpc).replay(FILTER, 1, head, log -> found.add(log.blockNumber()));
    }
  }

  private RpcEndpoints open() {
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    return RpcEndpoints.open(RpcConfig.of(List.of(url), 1));
  }

  private LogArchive archive(RpcEndpoints rpc) {
    LogArchive archive = new LogArchive(rpc);
    archive.keepIn(folder);
    return archive;
  }

  private void respond(HttpExchange exchange) throws IOException {
    JsonNode request = JsonMapper.shared().readTree(exchange.getRequestBody());
    byte[] body =
        JsonMapper.shared()
            .writeValueAsBytes(
                Map.of("jsonrpc", "2.0", "id", request.path("id"), "result", result(request)));
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private Object result(JsonNode request) {
    String number = RpcHex.ofQuantity(head);
    return switch (request.path("method").asString()) {
      case "eth_chainId" -> "0x1";
      case "eth_blockNumber" -> number;
      case "eth_getLogs" -> logs(request.at("/params/0"));
      default ->
          Map.of(
              "number",
              number,
              "hash",
              HASH,
              "parentHash",
              HASH,
              "timestamp",
              "0x1",
              "gasLimit",
              "0x1",
              "logsBloom",
              "0x" + "ff".repeat(256));
    };
  }

  private List<Map<String, Object>> logs(JsonNode filter) {
    queries.incrementAndGet();
    return LongStream.rangeClosed(
            Long.decode(filter.path("fromBlock").asString()),
            Long.decode(filter.path("toBlock").asString()))
        .filter(block -> block % 50_000 == 0)
        .mapToObj(LogArchiveTest::log)
        .toList();
  }

  private static Map<String, Object> log(long block) {
    return Map.of(
        "address",
        Address.ZERO.hex(),
        "topics",
        List.of(HASH),
        "data",
        "0x",
        "blockHash",
        HASH,
        "blockNumber",
        RpcHex.ofQuantity(block),
        "transactionHash",
        HASH,
        "transactionIndex",
        "0x0",
        "logIndex",
        "0x0");
  }
}
