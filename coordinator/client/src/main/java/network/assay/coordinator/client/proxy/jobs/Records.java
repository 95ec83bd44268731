package network.assay.coordinator.client.proxy.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The objects of one kind, one JSON file each. Their ids sort by age. Thread-safe. */
final class Records {
  private final Path folder;
  private final String prefix;

  Records(Path folder, String prefix) {
    this.folder = folder;
    this.prefix = prefix;
  }

  /** A new object, which is not stored yet. */
  ObjectNode create(String kind) {
    return CoordinatorApi.JSON
        .createObjectNode()
        .put(
            "id",
            "%s%012x%016x"
                .formatted(
                    prefix,
                    System.currentTimeMillis(),
                    UUID.randomUUID().getLeastSignificantBits()))
        .put("object", kind)
        .put("created_at", nowS());
  }

  static long nowS() {
    return Instant.now().getEpochSecond();
  }

  /** A file or folder that belongs to an object. */
  Path path(String id, String suffix) {
    if (!id.matches(prefix + "[0-9a-f]{28}")) {
      throw unknown();
    }
    return folder.resolve(id + suffix);
  }

  private RequestRefused unknown() {
    return new RequestRefused(
        404, "not_found", "", "There is no such id in " + folder.getFileName() + ".");
  }

  ObjectNode get(String id) {
    if (!Files.exists(path(id, ".json"))) {
      throw unknown();
    }
    return (ObjectNode) CoordinatorApi.JSON.readTree(path(id, ".json"));
  }

  ObjectNode put(ObjectNode object) {
    write(object.path("id").asString(), ".json", CoordinatorApi.JSON.writeValueAsBytes(object));
    return object;
  }

  synchronized ObjectNode update(String id, Consumer<ObjectNode> change) {
    ObjectNode object = get(id);
    change.accept(object);
    return put(object);
  }

  void write(String id, String suffix, byte[] content) {
    try {
      Files.createDirectories(folder);
      AtomicWriter.PRIVATE.write(path(id, suffix), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Newest first. */
  List<ObjectNode> all() {
    return Stream.ofNullable(folder.toFile().list())
        .flatMap(Stream::of)
        .filter(name -> name.matches(prefix + "[0-9a-f]{28}\\.json"))
        .sorted(Comparator.reverseOrder())
        .map(name -> get(name.replace(".json", "")))
        .toList();
  }

  /**
   * Adds an entry to an object's log, durably. It starts a new line, in case a kill tore the last
   * one.
   */
  synchronized void append(String id, JsonNode entry) {
    if (!Files.exists(path(id, ".log"))) {
      write(id, ".log", new byte[0]);
    }
    try (var out = new FileOutputStream(path(id, ".log").toFile(), true)) {
      out.write(("\n" + entry).getBytes(UTF_8));
      out.getFD().sync();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void readLog(String id, Consumer<ObjectNode> entries) {
    try (var in =
        new BufferedReader(new InputStreamReader(Files.newInputStream(path(id, ".log")), UTF_8))) {
      in.lines().flatMap(Records::whole).forEach(entries);
    } catch (NoSuchFileException _) {
      // Nothing has happened yet.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Stream<ObjectNode> whole(String line) {
    try {
      return Stream.of(CoordinatorApi.JSON.readValue(line, ObjectNode.class));
    } catch (JacksonException _) {
      return Stream.empty();
    }
  }
}
