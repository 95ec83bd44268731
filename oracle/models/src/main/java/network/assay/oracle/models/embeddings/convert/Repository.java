package network.assay.oracle.models.embeddings.convert;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;

/** The downloaded files of a sentence-transformers repository or a plain encoder. */
final class Repository {
  private static final long CONFIG_BYTES_MAX = 64 << 20;
  private static final int MODULES_MAX = 16;
  private static final String MODULE_PREFIX = "sentence_transformers.";

  private final Path folder;
  private final List<String> files;

  /** An entry of modules.json; {@code type} is the class name without its package. */
  record Module(String type, String path) {}

  Repository(Path folder, List<String> files) {
    this.folder = folder;
    this.files = List.copyOf(files);
  }

  boolean has(String file) {
    return files.contains(file);
  }

  /** Only listed files are read, so a path in a configuration cannot leave the folder. */
  Path path(String file) {
    if (!has(file)) {
      throw new ModelException("The model has no " + file + ", which an embedding model needs.");
    }
    return folder.resolve(file);
  }

  List<Path> paths(Pattern names) {
    return files.stream().filter(names.asMatchPredicate()).sorted().map(this::path).toList();
  }

  JsonNode json(String file) {
    try {
      if (Files.size(path(file)) > CONFIG_BYTES_MAX) {
        throw new ModelException("The model's " + file + " is larger than 64 MiB.");
      }
      return JsonMapper.shared().readTree(Files.readAllBytes(path(file)));
    } catch (IOException | JacksonException e) {
      throw new ModelException("The model's " + file + " is not readable JSON.", e);
    }
  }

  JsonNode optionalJson(String file) {
    return has(file) ? json(file) : JsonNodeFactory.instance.objectNode();
  }

  /** The modules after the transformer, starting with pooling; none for a plain encoder. */
  List<Module> modules() {
    if (!has("modules.json")) {
      return List.of();
    }
    List<Module> modules = json("modules.json").valueStream().map(Repository::module).toList();
    if (modules.size() < 2
        || modules.size() > MODULES_MAX
        || !modules.getFirst().equals(new Module("Transformer", ""))
        || !modules.get(1).type().equals("Pooling")) {
      throw new ModelException(
          "The model's modules.json must start with a Transformer in the top folder and a Pooling module.");
    }
    return modules.subList(1, modules.size());
  }

  private static Module module(JsonNode entry) {
    String type = entry.path("type").stringValue("");
    String name = type.startsWith(MODULE_PREFIX) ? type.substring(type.lastIndexOf('.') + 1) : type;
    return new Module(name, entry.path("path").stringValue(""));
  }

  /** A positive size from a configuration, under the first of its possible names that is set. */
  static int size(JsonNode config, String... names) {
    return Arrays.stream(names)
        .mapToInt(name -> config.path(name).intValue(0))
        .filter(size -> size > 0)
        .findFirst()
        .orElseThrow(
            () -> new ModelException("The model's configuration has no valid " + names[0] + "."));
  }
}
