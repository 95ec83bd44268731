package network.assay.coordinator.client.proxy.jobs;

import static network.assay.coordinator.client.text.JsonLines.require;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.text.JsonLines;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code /v1/batches}. Each line is logged before it is sent, and is never sent again. One that a
 * kill interrupts goes to the error file, because it may have been paid.
 */
record Batches(Records records, Uploads files, List<String> routes, JobRoutes.Wallet wallet) {
  private static final int LINES_MAX = 50_000;
  private static final int AT_ONCE = 8;
  private static final long WINDOW_S = 86_400;

  ObjectNode create(ObjectNode request) throws IOException {
    if (!routes.contains(request.path("endpoint").asString(""))) {
      throw RequestRefused.invalid("endpoint", "The endpoint must be one of " + routes + ".");
    }
    var _ = BatchResults.lifetimeS(request);
    ObjectNode batch =
        records
            .create("batch")
            .put("status", "in_progress")
            .put("completion_window", "24h")
            .put("in_progress_at", Records.nowS())
            .put("expires_at", Records.nowS() + WINDOW_S)
            .setAll(request.retain("endpoint", "input_file_id", "metadata", BatchResults.EXPIRY));
    Path input = files.content(batch.path("input_file_id").asString(""));
    List<ObjectNode> lines = lines(batch, input);
    lines.stream().findFirst().ifPresent(line -> batch.set("model", line.at("/body/model")));
    batch
        .putObject("request_counts")
        .put("total", lines.size())
        .put("completed", 0)
        .put("failed", 0);
    records.write(batch.path("id").asString(), ".input", Files.readAllBytes(input));
    return records.put(batch);
  }

  private static List<ObjectNode> lines(ObjectNode batch, Path input) {
    Set<String> ids = new HashSet<>();
    return JsonLines.read(
        input,
        "The input file",
        line -> {
          require(
              line.path("custom_id").isString() && ids.add(id(line)),
              "It needs a \"custom_id\" of its own.");
          require(
              line.path("url").equals(batch.path("endpoint")),
              "Its \"url\" must be the batch's endpoint.");
          require(line.at("/body/model").isString(), "Its \"body\" must name a model.");
          require(ids.size() <= LINES_MAX, "A batch has at most " + LINES_MAX + " requests.");
          return line;
        });
  }

  private static String id(JsonNode line) {
    return line.path("custom_id").asString();
  }

  ObjectNode cancel(String id) {
    return records.update(
        id,
        batch -> {
          if (isOpen(batch)) {
            batch.put("status", "cancelling").put("cancelling_at", Records.nowS());
          }
        });
  }

  static boolean isOpen(ObjectNode batch) {
    return Set.of("in_progress", "cancelling").contains(batch.path("status").asString());
  }

  void run(String id) throws IOException {
    Set<String> sent = new HashSet<>();
    records.readLog(id, entry -> sent.add(id(entry)));
    List<ObjectNode> lines = lines(records.get(id), records.path(id, ".input"));
    lines.stream()
        .filter(line -> !sent.contains(id(line)))
        .takeWhile(_ -> !Thread.currentThread().isInterrupted() && maySend(records.get(id)))
        .gather(Gatherers.mapConcurrent(AT_ONCE, line -> send(id, line)))
        .forEach(count ->
            records.update(
                id,
                batch ->
                    batch
                        .withObjectProperty("request_counts")
                        .put(count, batch.path("request_counts").path(count).asInt() + 1)));
    if (!Thread.currentThread().isInterrupted()) {
      new BatchResults(records, files, id).finish(lines.stream().map(Batches::id).toList());
    }
  }

  private static boolean maySend(ObjectNode batch) {
    return !batch.has("cancelling_at")
        && Records.nowS() < batch.path("expires_at").asLong(Long.MAX_VALUE);
  }

  private String send(String id, ObjectNode line) {
    ObjectNode entry = BatchResults.entry(id(line));
    records.append(id, entry);
    ObjectNode response =
        entry.putNull("error").putObject("response").put("request_id", entry.path("id").asString());
    try {
      response
          .put("status_code", 200)
          .set(
              "body",
              wallet.buy(
                  line.path("url").asString(),
                  line.withObjectProperty("body").without(List.of("stream", "stream_options")),
                  receipt -> BatchResults.nameAfter(entry, receipt)));
    } catch (RequestRefused refused) {
      response.put("status_code", refused.status()).set("body", Api.openAiError(refused));
    }
    records.append(id, entry);
    return BatchResults.succeeded(entry) ? "completed" : "failed";
  }
}
