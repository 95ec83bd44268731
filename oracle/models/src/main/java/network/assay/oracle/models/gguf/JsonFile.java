package network.assay.oracle.models.gguf;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads the text and JSON files of an untrusted repository. */
final class JsonFile {
  private static final int BYTES_MAX = 64 << 20;
  private static final JsonMapper JSON = JsonMapper.shared();

  private JsonFile() {}

  static String text(Path file) throws IOException {
    if (Files.size(file) > BYTES_MAX) {
      throw new ModelException("The model's " + file.getFileName() + " is larger than 64 MiB.");
    }
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  static JsonNode object(Path file) throws IOException {
    String problem = "The model's " + file.getFileName() + " is not a valid JSON object in UTF-8.";
    try {
      if (JSON.readTree(text(file)) instanceof ObjectNode object) {
        return object;
      }
    } catch (JacksonException e) {
      throw new ModelException(problem + " " + e.getOriginalMessage(), e);
    }
    throw new ModelException(problem);
  }
}
