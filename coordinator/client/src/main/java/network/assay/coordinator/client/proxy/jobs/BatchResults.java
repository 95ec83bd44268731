package network.assay.coordinator.client.proxy.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Turns the log of a batch that has ended into its output file, error file and usage. */
final class BatchResults {
  static final String EXPIRY = "output_expires_after";
  private static final String ID_PREFIX = "batch_req_";

  private final Records records;
  private final Uploads files;
  private final String id;
  private final Set<String> completed = new HashSet<>();
  private final Map<String, ObjectNode> failures = new LinkedHashMap<>();
  private final ObjectNode usage = JsonNodeFactory.instance.objectNode();

  BatchResults(Records records, Uploads files, String id) {
    this.records = records;
    this.files = files;
    this.id = id;
    count(JsonNodeFactory.instance.objectNode());
  }

  /** How long the batch's files are kept. */
  static OptionalLong lifetimeS(JsonNode batch) {
    JsonNode policy = batch.path(EXPIRY);
    return Uploads.lifetimeS(
        EXPIRY, policy.path("anchor").asString(""), policy.path("seconds").asString(""));
  }

  /** The start of a request's line in the log and in the files. */
  static ObjectNode entry(String customId) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("id", ID_PREFIX + UUID.randomUUID())
        .put("custom_id", customId);
  }

  /** A line that was bought carries its receipt's id, so that the explorer finds it. */
  static void nameAfter(ObjectNode entry, Bytes32 receipt) {
    String id = ID_PREFIX + receipt.hex().substring("0x".length());
    entry.put("id", id).withObjectProperty("response").put("request_id", id);
  }

  static boolean succeeded(JsonNode entry) {
    return entry.at("/response/status_code").asInt(0) == 200;
  }

  /** Ends the batch, whose requests have these ids. */
  void finish(List<String> customIds) throws IOException {
    ObjectNode batch = records.get(id);
    String output =
        addFile(batch, "_output.jsonl", out -> records.readLog(id, entry -> sort(entry, out)));
    failures.values().stream()
        .filter(entry -> !entry.has("response"))
        .forEach(entry ->
            fail(
                entry,
                "interrupted",
                "The proxy stopped during this request. It may have been paid, so it was not sent again."));
    boolean expired = !batch.has("cancelling_at") && failUnsent(customIds);
    String errors =
        failures.isEmpty()
            ? null
            : addFile(
                batch,
                "_errors.jsonl",
                out -> failures.values().forEach(entry -> print(out, entry)));
    records.update(
        id,
        current ->
            end(current, expired).put("output_file_id", output).put("error_file_id", errors));
    Files.deleteIfExists(records.path(id, ".log"));
    Files.deleteIfExists(records.path(id, ".input"));
  }

  private String addFile(JsonNode batch, String suffix, Uploads.Content content)
      throws IOException {
    return files.add(id + suffix, "batch_output", lifetimeS(batch), content).path("id").asString();
  }

  private void sort(ObjectNode entry, OutputStream output) {
    String customId = entry.path("custom_id").asString();
    if (succeeded(entry)) {
      failures.remove(customId);
      completed.add(customId);
      count(entry.at("/response/body/usage"));
      print(output, entry);
    } else {
      failures.put(customId, entry);
    }
  }

  /** Returns whether any request was never sent. */
  private boolean failUnsent(List<String> customIds) {
    List<String> unsent =
        customIds.stream()
            .filter(each -> !completed.contains(each) && !failures.containsKey(each))
            .toList();
    for (String customId : unsent) {
      ObjectNode entry = entry(customId);
      fail(
          entry,
          "batch_expired",
          "The batch expired before this request was sent. It cost nothing.");
      failures.put(customId, entry);
    }
    return !unsent.isEmpty();
  }

  private static void fail(ObjectNode entry, String code, String message) {
    entry.putNull("response").putObject("error").put("code", code).put("message", message);
  }

  private ObjectNode end(ObjectNode batch, boolean expired) {
    String ended = expired ? "expired" : "completed";
    String status = batch.has("cancelling_at") ? "cancelled" : ended;
    batch
        .withObjectProperty("request_counts")
        .put("completed", completed.size())
        .put("failed", failures.size());
    return batch
        .put("status", status)
        .put("finalizing_at", Records.nowS())
        .put(status + "_at", Records.nowS())
        .set("usage", usage);
  }

  /** Responses and the older APIs have different names for the same counts. */
  private void count(JsonNode counts) {
    add(usage, "input_tokens", counts.path("input_tokens"), counts.path("prompt_tokens"));
    add(usage, "output_tokens", counts.path("output_tokens"), counts.path("completion_tokens"));
    add(usage, "total_tokens", counts.path("total_tokens"));
    add(
        usage.withObjectProperty("input_tokens_details"),
        "cached_tokens",
        counts.findPath("cached_tokens"));
    add(
        usage.withObjectProperty("output_tokens_details"),
        "reasoning_tokens",
        counts.findPath("reasoning_tokens"));
  }

  private static void add(ObjectNode total, String name, JsonNode... counts) {
    total.put(
        name,
        total.path(name).asLong(0) + Stream.of(counts).mapToLong(count -> count.asLong(0)).sum());
  }

  private static void print(OutputStream out, JsonNode entry) {
    try {
      out.write((entry + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
