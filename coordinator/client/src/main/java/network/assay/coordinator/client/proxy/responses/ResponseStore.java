package network.assay.coordinator.client.proxy.responses;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps each response with its input for 30 days, so that later requests can refer to it.
 * Thread-safe.
 */
public final class ResponseStore {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Duration AGE_MAX = Duration.ofDays(30);
  private static final Pattern ID = Pattern.compile("(?:resp|[a-z]{2,4}_\\d{1,4})_([0-9a-f]{64})");

  /**
   * Each file repeats the instructions and the tools, so a history is larger than its conversation.
   */
  private static final long READ_BYTES_MAX = 64L * Payload.BODY_BYTES_MAX;

  private final Optional<Path> folder;
  private final Consumer<String> warnings;
  private final Consumer<Path> onSaved;

  public ResponseStore(Path folder, Consumer<String> warnings) throws IOException {
    this(folder, warnings, _ -> {});
  }

  /** The same with a listener for each new file. */
  public ResponseStore(Path folder, Consumer<String> warnings, Consumer<Path> onSaved)
      throws IOException {
    this(Optional.of(Files.createDirectories(folder)), warnings, onSaved);
  }

  private ResponseStore(Optional<Path> folder, Consumer<String> warnings, Consumer<Path> onSaved) {
    this.onSaved = onSaved;
    this.folder = folder;
    this.warnings = warnings;
  }

  /** The store of a hosted key. It keeps nothing, and refuses whatever needs a stored response. */
  public static ResponseStore none() {
    return new ResponseStore(Optional.empty(), _ -> {}, _ -> {});
  }

  /** The folder, or a refusal that names the field which needs one. */
  Path requireFolder(String param) {
    return folder.orElseThrow(() ->
        RequestRefused.invalid(
            param,
            "A hosted key stores no responses. Set \"store\" to false and send the whole history as \"input\", or use assay proxy."));
  }

  public JsonNode get(String id) {
    return reader().read(id, "").path("response");
  }

  /** The items of a response's own input, newest first. */
  public List<ObjectNode> inputItems(String id) {
    return InputItems.of(id, reader().read(id, "").path("input"));
  }

  /** Returns OpenAI's confirmation. */
  public JsonNode delete(String id) {
    try {
      Files.delete(file(id, ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return JSON.createObjectNode().put("id", id).put("object", "response").put("deleted", true);
  }

  /** Deletes the responses that have expired. */
  public void prune() {
    Instant oldest = Instant.now().minus(AGE_MAX);
    try (var files = Files.newDirectoryStream(requireFolder(""), "resp_*.json")) {
      for (Path file : files) {
        if (Files.getLastModifiedTime(file).toInstant().isBefore(oldest)) {
          Files.deleteIfExists(file);
        }
      }
    } catch (IOException e) {
      warnings.accept("Old responses cannot be deleted: " + e);
    }
  }

  /** False if it cannot be written. A full disk does not lose the paid answer. */
  boolean save(JsonNode input, JsonNode response) {
    if (folder.isEmpty()) {
      return false;
    }
    try {
      Path file = folder.get().resolve(response.path("id").asString() + ".json");
      AtomicWriter.PRIVATE.write(
          file, JSON.writeValueAsBytes(Map.of("input", input, "response", response)));
      onSaved.accept(file);
      return true;
    } catch (IOException e) {
      warnings.accept("A response cannot be stored: " + e);
      return false;
    }
  }

  Reader reader() {
    return new Reader();
  }

  /** Reads a bounded amount for one request. */
  final class Reader {
    private long bytesLeft = READ_BYTES_MAX;

    /** The input and output items of a response and of all before it. */
    List<JsonNode> history(String id) {
      List<JsonNode> lists = new ArrayList<>();
      for (String next = id; !next.isEmpty(); ) {
        JsonNode stored = read(next, "previous_response_id");
        lists.addAll(List.of(stored.at("/response/output"), stored.path("input")));
        next = stored.at("/response/previous_response_id").stringValueOpt().orElse("");
      }
      return lists.reversed().stream().flatMap(JsonNode::valueStream).toList();
    }

    JsonNode item(String id) {
      JsonNode stored = read(id, "input");
      return Stream.concat(
              stored.at("/response/output").valueStream(),
              InputItems.of(stored.at("/response/id").asString(), stored.path("input")).stream())
          .filter(item -> item.path("id").asString().equals(id))
          .findFirst()
          .orElseThrow(() -> missing("input"));
    }

    private JsonNode read(String id, String param) {
      Path file = file(id, param);
      bytesLeft -= file.toFile().length();
      if (bytesLeft < 0) {
        throw new RequestRefused(
            400,
            RequestRefused.TOO_LONG,
            param,
            "The stored conversation is too long. Send a shorter one as input.");
      }
      return JSON.readTree(file);
    }
  }

  private Path file(String id, String param) {
    Path root = requireFolder(param);
    return Optional.of(ID.matcher(id))
        .filter(Matcher::matches)
        .map(parts -> root.resolve("resp_" + parts.group(1) + ".json"))
        .filter(Files::exists)
        .orElseThrow(() -> missing(param));
  }

  private static RequestRefused missing(String param) {
    boolean previous = param.equals("previous_response_id");
    return new RequestRefused(
        previous ? 400 : 404,
        previous ? "previous_response_not_found" : "not_found",
        param,
        "The proxy has no such response or item. It keeps them for "
            + AGE_MAX.toDays()
            + " days, unless \"store\" is false or --max-text is reached.");
  }
}
