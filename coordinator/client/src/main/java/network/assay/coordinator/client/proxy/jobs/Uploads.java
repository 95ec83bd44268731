package network.assay.coordinator.client.proxy.jobs;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.service.NewFiles;
import tools.jackson.databind.node.ObjectNode;

/** {@code /v1/files}. They stay in the proxy's folder. */
record Uploads(Records records) {
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  ObjectNode add(String name, String purpose, Content content) throws IOException {
    ObjectNode file =
        records
            .create("file")
            .put("filename", name)
            .put("purpose", purpose)
            .put("status", "processed");
    String id = file.path("id").asString();
    records.write(id, "", new byte[0]);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(records.path(id, "")))) {
      content.writeTo(out);
    }
    NewFiles.sync(records.path(id, ""));
    return records.put(file.put("bytes", Files.size(records.path(id, ""))));
  }

  Path content(String id) {
    return records.path(records.get(id).path("id").asString(), "");
  }

  ObjectNode delete(String id) throws IOException {
    ObjectNode file = records.get(id);
    Files.deleteIfExists(content(id));
    Files.delete(records.path(id, ".json"));
    return file.retain("id", "object").put("deleted", true);
  }
}
