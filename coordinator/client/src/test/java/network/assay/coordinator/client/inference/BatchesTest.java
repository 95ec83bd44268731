package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.AtomicWriter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class BatchesTest {
  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  @TempDir Path folder;

  BatchesTest() throws IOException {
    market.pause = released::join;
  }

  private String call(ProxyServer proxy, String path, String body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(proxy.baseUrl() + path))
            .header(
                "Content-Type",
                body.startsWith("--") ? "multipart/form-data; boundary=b" : "application/json");
    return http.send(
            (body.isEmpty() ? request : request.POST(HttpRequest.BodyPublishers.ofString(body)))
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private JsonNode create(ProxyServer proxy, IntStream ids) throws Exception {
    String route = new EchoWorkload().route();
    String lines =
        ids.mapToObj(id ->
                "{\"custom_id\":\"%d\",\"url\":\"%s\",\"body\":{\"model\":\"acme/echo\"}}\r\n"
                    .formatted(id, route))
            .collect(Collectors.joining());
    String part = "--b\r\nContent-Disposition: form-data; name=";
    JsonNode file =
        MarketApi.JSON.readTree(
            call(
                proxy,
                "/files",
                part
                    + "\"purpose\"\r\n\r\nbatch\r\n"
                    + part
                    + "\"file\"; filename=\"../a.jsonl\"\r\n\r\n"
                    + lines
                    + "\r\n--b--\r\n"));
    return MarketApi.JSON.readTree(
        call(
            proxy,
            "/batches",
            "{\"input_file_id\":%s,\"endpoint\":\"%s\"}".formatted(file.required("id"), route)));
  }

  private JsonNode ended(ProxyServer proxy, String id) throws Exception {
    while (true) {
      JsonNode batch = MarketApi.JSON.readTree(call(proxy, "/batches/" + id, ""));
      if (batch.has("output_file_id")) {
        return batch;
      }
      Thread.sleep(20);
    }
  }

  @Test
  @Timeout(120)
  void aBatchGoesOnAfterAKillAndSendsNothingTwice(@TempDir Path killed) throws Exception {
    String id;
    try (var client = market.client(folder).open();
        var proxy = ProxyServer.start(client, 0, false)) {
      id = create(proxy, IntStream.range(0, 20)).path("id").asString();
      while (market.requests.size() < 8) {
        Thread.sleep(20);
      }
      // The folder as a kill would leave it, with a torn line.
      for (String name : CacheFiles.list(folder.resolve("batches"))) {
        AtomicWriter.CACHE.write(
            killed.resolve("batches/" + name),
            Files.readAllBytes(folder.resolve("batches/" + name)));
      }
      Files.writeString(
          killed.resolve("batches/" + id + ".log"), "\n{\"id", StandardOpenOption.APPEND);
      assertThat(call(proxy, "/batches/" + id + "/cancel", "{}")).contains("cancelling");
      released.complete(true);
      assertThat(ended(proxy, id).path("status").asString()).isEqualTo("cancelled");
      assertThat(market.requests).hasSizeBetween(8, 9);
    }
    market.requests.clear();
    try (var client = market.client(killed).open();
        var proxy = ProxyServer.start(client, 0, false)) {
      JsonNode batch = ended(proxy, id);
      assertThat(batch.path("request_counts"))
          .hasToString("{\"total\":20,\"completed\":12,\"failed\":8}");
      assertThat(market.requests).hasSize(12);
      assertThat(
              call(proxy, "/files/" + batch.path("output_file_id").asString() + "/content", "")
                  .lines())
          .hasSize(12)
          .allMatch(line -> line.contains("Paris"));
      assertThat(
              call(proxy, "/files/" + batch.path("error_file_id").asString() + "/content", "")
                  .lines())
          .hasSize(8)
          .allMatch(line -> line.contains("interrupted"));
    }
  }

  @Test
  @Timeout(120)
  void aBoughtLineCarriesItsReceiptsId() throws Exception {
    released.complete(true);
    try (var client = market.client(folder).open();
        var proxy = ProxyServer.start(client, 0, false)) {
      JsonNode batch = ended(proxy, create(proxy, IntStream.of(1, 2)).path("id").asString());
      List<JsonNode> lines =
          call(proxy, "/files/" + batch.path("output_file_id").asString() + "/content", "")
              .lines()
              .map(MarketApi.JSON::readTree)
              .toList();
      assertThat(lines)
          .hasSize(2)
          .allMatch(line -> line.path("id").equals(line.at("/response/request_id")))
          .map(line -> line.path("id").asString())
          .hasSameElementsAs(
              market.receipts.keySet().stream()
                  .map(id -> "batch_req_" + id.hex().substring(2))
                  .toList());
    }
  }

  @Test
  void aBadLineIsNamedBeforeAnyPayment() throws Exception {
    try (var client = market.client(folder).open();
        var proxy = ProxyServer.start(client, 0, false)) {
      assertThat(create(proxy, IntStream.of(1, 2, 1)).at("/error/message").asString())
          .contains("line 3", "custom_id");
      assertThat(call(proxy, "/files/lock/content", "")).contains("not_found");
      assertThat(market.sessions).isEmpty();
    }
  }

  private JsonNode upload(ProxyServer proxy, String name, String lifetimeS) throws Exception {
    String form =
        Map.of(
                "purpose",
                "batch",
                "expires_after[anchor]",
                "created_at",
                "expires_after[seconds]",
                lifetimeS)
            .entrySet()
            .stream()
            .map(field ->
                "--b\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\n%s\r\n"
                    .formatted(field.getKey(), field.getValue()))
            .collect(Collectors.joining());
    String file =
        "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\""
            + name
            + "\"\r\n\r\n{}\r\n--b--\r\n";
    Thread.sleep(2); // Ids sort by the millisecond of their creation.
    return MarketApi.JSON.readTree(call(proxy, "/files", form + file));
  }

  private void expire(Path record) {
    MarketApi.JSON.writeValue(
        record, ((ObjectNode) MarketApi.JSON.readTree(record)).put("expires_at", 1));
  }

  @Test
  @Timeout(120)
  void filesAreOrderedHaveSavableNamesAndExpire() throws Exception {
    try (var client = market.client(folder).open();
        var proxy = ProxyServer.start(client, 0, false)) {
      assertThat(upload(proxy, "a", "59").at("/error/param").asString()).isEqualTo("expires_after");
      JsonNode first = upload(proxy, "receipts/a.json", "3600");
      String second = upload(proxy, "b", "3600").path("id").asString();
      upload(proxy, "c", "3600");
      assertThat(first.path("expires_at").asLong())
          .isEqualTo(first.path("created_at").asLong() + 3_600);
      assertThat(names(proxy, "order=asc")).containsExactly("receipts_a.json", "b", "c");

      expire(folder.resolve("files/" + second + ".json"));
      assertThat(call(proxy, "/files/" + second + "/content", "")).contains("has expired");
      assertThat(names(proxy, "purpose=batch")).containsExactly("c", "receipts_a.json");
      assertThat(names(proxy, "after=" + second))
          .as("after a file that is gone")
          .containsExactly("receipts_a.json");
      try (var _ = ProxyServer.start(client, 0, false)) {
        while (Files.exists(folder.resolve("files/" + second))) {
          Thread.sleep(20);
        }
      }
    }
  }

  private List<String> names(ProxyServer proxy, String query) throws Exception {
    return MarketApi.JSON
        .readTree(call(proxy, "/files?" + query, ""))
        .findValuesAsString("filename");
  }

  @Test
  @Timeout(120)
  void anExpiredBatchKeepsItsResultsAndNamesWhatItNeverSent() throws Exception {
    try (var client = market.client(folder).open();
        var proxy = ProxyServer.start(client, 0, false)) {
      String id = create(proxy, IntStream.range(0, 20)).path("id").asString();
      while (market.requests.size() < 8) {
        Thread.sleep(20);
      }
      expire(folder.resolve("batches/" + id + ".json"));
      released.complete(true);

      JsonNode batch = ended(proxy, id);
      assertThat(batch.path("status").asString()).isEqualTo("expired");
      assertThat(batch.path("model").asString()).isEqualTo("acme/echo");
      assertThat(batch.at("/request_counts/completed").asInt())
          .isEqualTo(market.requests.size())
          .isBetween(8, 9);
      assertThat(
              call(proxy, "/files/" + batch.path("error_file_id").asString() + "/content", "")
                  .lines())
          .hasSize(20 - market.requests.size())
          .allMatch(line -> line.contains("batch_expired"));
    }
  }

  @Test
  void fineTuningJobsAreSelectedByTheirMetadata() throws Exception {
    String tagged = storeEndedJob(1, "{\"team\":\"red fox\"}");
    String untagged = storeEndedJob(2, "null");
    try (var client = market.client(folder).open();
        var proxy = ProxyServer.start(client, 0, false)) {
      String list = "/fine_tuning/jobs?";
      assertThat(call(proxy, list + "limit=5", "")).contains(tagged, untagged);
      assertThat(call(proxy, list + "metadata%5Bteam%5D=red+fox", ""))
          .contains(tagged)
          .doesNotContain(untagged);
      assertThat(call(proxy, list + "metadata=null", "")).contains(untagged).doesNotContain(tagged);
      assertThat(call(proxy, list + "metadata%5Bteam%5D=blue", "")).contains("\"data\":[]");
    }
  }

  private String storeEndedJob(int number, String metadata) throws IOException {
    String id = "ftjob-%028x".formatted(number);
    Path jobs = Files.createDirectories(folder.resolve("fine-tuning"));
    Files.writeString(
        jobs.resolve(id + ".json"),
        "{\"id\":\"%s\",\"status\":\"cancelled\",\"metadata\":%s}".formatted(id, metadata));
    return id;
  }
}
