package network.assay.coordinator.client.proxy.jobs;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.node.ObjectNode;

/** {@code /v1/files}. They stay in the proxy's folder until they are deleted or expire. */
record Uploads(Records records) {
  private static final long LIFETIME_MIN_S = 3_600;
  private static final long LIFETIME_MAX_S = 30 * 86_400;

  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * Reads OpenAI's expiry policy.
   *
   * @param seconds empty for a file that never expires
   */
  static OptionalLong lifetimeS(String field, String anchor, String seconds) {
    if (anchor.isEmpty() && seconds.isEmpty()) {
      return OptionalLong.empty();
    }
    long lifetimeS = seconds.matches("\\d{1,9}") ? Long.parseLong(seconds) : 0;
    if (!anchor.equals("created_at") || lifetimeS < LIFETIME_MIN_S || lifetimeS > LIFETIME_MAX_S) {
      throw RequestRefused.invalid(
          field,
          "\"%s\" needs the anchor \"created_at\", and %d to %d seconds."
              .formatted(field, LIFETIME_MIN_S, LIFETIME_MAX_S));
    }
    return OptionalLong.of(lifetimeS);
  }

  ObjectNode add(String name, String purpose, OptionalLong lifetimeS, Content content)
      throws IOException {
    ObjectNode file =
        records
            .create("file")
            .put("filename", savable(name))
            .put("purpose", purpose)
            .put("status", "processed");
    lifetimeS.ifPresent(
        seconds -> file.put("expires_at", file.path("created_at").asLong() + seconds));
    String id = file.path("id").asString();
    records.write(id, "", new byte[0]);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(records.path(id, "")))) {
      content.writeTo(out);
    }
    AtomicWriter.flush(records.path(id, ""));
    return records.put(file.put("bytes", Files.size(records.path(id, ""))));
  }

  /** Clients save a file under its name, so the name must not be a path. */
  private static String savable(String name) {
    return name.replaceAll("[/\\\\:\\p{Cntrl}]|^\\.*$", "_");
  }

  ObjectNode get(String id) {
    ObjectNode file = records.get(id);
    if (hasExpired(file)) {
      throw new RequestRefused(404, "not_found", "", "The file " + id + " has expired.");
    }
    return withSavableName(file);
  }

  /** Newest first. An empty purpose selects all. */
  List<ObjectNode> list(String purpose) {
    return records.all().stream()
        .filter(file ->
            !hasExpired(file)
                && (purpose.isEmpty() || file.path("purpose").asString().equals(purpose)))
        .map(Uploads::withSavableName)
        .toList();
  }

  /** Earlier releases stored names as they came. */
  private static ObjectNode withSavableName(ObjectNode file) {
    return file.put("filename", savable(file.path("filename").asString()));
  }

  private static boolean hasExpired(ObjectNode file) {
    return file.path("expires_at").asLong(Long.MAX_VALUE) <= Records.nowS();
  }

  Path content(String id) {
    return records.path(get(id).path("id").asString(), "");
  }

  ObjectNode delete(String id) throws IOException {
    ObjectNode file = records.get(id);
    Files.deleteIfExists(records.path(id, ""));
    Files.deleteIfExists(records.path(id, ".json"));
    return file.retain("id", "object").put("deleted", true);
  }

  void deleteExpired() throws IOException {
    for (ObjectNode file : records.all()) {
      if (hasExpired(file)) {
        var _ = delete(file.path("id").asString());
      }
    }
  }
}
