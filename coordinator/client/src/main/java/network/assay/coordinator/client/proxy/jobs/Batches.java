package network.assay.coordinator.client.proxy.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.coordinator.client.text.JsonLines.require;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.text.JsonLines;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code /v1/batches}. Each line is logged before it is sent, and is never sent again. One that a
 * kill interrupts goes to the error file, because it may have been paid.
 *
 * @param buy takes a route and a request, and returns the response
 */
record Batches(
    Records records,
    Uploads files,
    List<String> routes,
    BiFunction<String, ObjectNode, ObjectNode> buy) {
  private static final int LINES_MAX = 50_000;
  private static final int AT_ONCE = 8;

  ObjectNode create(ObjectNode request) throws IOException {
    if (!routes.contains(request.path("endpoint").asString(""))) {
      throw RequestRefused.invalid("endpoint", "The endpoint must be one of " + routes + ".");
    }
    ObjectNode batch =
        records
            .create("batch")
            .put("status", "in_progress")
            .put("completion_window", "24h")
            .put("in_progress_at", Records.nowS())
            .setAll(request.retain("endpoint", "input_file_id", "metadata"));
    Path input = files.content(batch.path("input_file_id").asString(""));
    batch
        .putObject("request_counts")
        .put("total", lines(batch, input).size())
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
    lines(records.get(id), records.path(id, ".input")).stream()
        .filter(line -> !sent.contains(id(line)))
        .takeWhile(
            _ -> !Thread.currentThread().isInterrupted() && !records.get(id).has("cancelling_at"))
        .gather(Gatherers.mapConcurrent(AT_ONCE, line -> send(id, line)))
        .forEach(count ->
            records.update(
                id,
                batch ->
                    batch
                        .withObjectProperty("request_counts")
                        .put(count, batch.path("request_counts").path(count).asInt() + 1)));
    if (!Thread.currentThread().isInterrupted()) {
      finish(id);
    }
  }

  private String send(String id, ObjectNode line) {
    ObjectNode entry =
        line.objectNode().put("id", "batch_req_" + UUID.randomUUID()).put("custom_id", id(line));
    records.append(id, entry);
    ObjectNode response =
        entry.putNull("error").putObject("response").put("request_id", entry.path("id").asString());
    try {
      response
          .put("status_code", 200)
          .set(
              "body",
              buy.apply(
                  line.path("url").asString(),
                  line.withObjectProperty("body").without(List.of("stream", "stream_options"))));
    } catch (RequestRefused refused) {
      response.put("status_code", refused.status()).set("body", Api.openAiError(refused));
    }
    records.append(id, entry);
    return succeeded(entry) ? "completed" : "failed";
  }

  private static boolean succeeded(JsonNode entry) {
    return entry.at("/response/status_code").asInt(0) == 200;
  }

  private void finish(String id) throws IOException {
    Map<String, ObjectNode> failures = new LinkedHashMap<>();
    AtomicInteger completed = new AtomicInteger();
    ObjectNode output =
        files.add(
            id + "_output.jsonl",
            "batch_output",
            out ->
                records.readLog(
                    id,
                    entry -> {
                      if (succeeded(entry)) {
                        failures.remove(id(entry));
                        completed.incrementAndGet();
                        print(out, entry);
                      } else {
                        failures.put(id(entry), entry);
                      }
                    }));
    failures.values().stream()
        .filter(entry -> !entry.has("response"))
        .forEach(entry ->
            entry
                .putNull("response")
                .putObject("error")
                .put("code", "interrupted")
                .put(
                    "message",
                    "The proxy stopped during this request. It may have been paid, so it was not sent again."));
    String errors =
        failures.isEmpty()
            ? null
            : files
                .add(
                    id + "_errors.jsonl",
                    "batch_output",
                    out -> failures.values().forEach(entry -> print(out, entry)))
                .path("id")
                .asString();
    records.update(
        id,
        batch -> {
          String status = batch.has("cancelling_at") ? "cancelled" : "completed";
          batch
              .put("status", status)
              .put(status + "_at", Records.nowS())
              .put("output_file_id", output.path("id").asString())
              .put("error_file_id", errors)
              .withObjectProperty("request_counts")
              .put("completed", completed.get())
              .put("failed", failures.size());
        });
    Files.deleteIfExists(records.path(id, ".log"));
    Files.deleteIfExists(records.path(id, ".input"));
  }

  private static void print(OutputStream out, JsonNode entry) {
    try {
      out.write((entry + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
