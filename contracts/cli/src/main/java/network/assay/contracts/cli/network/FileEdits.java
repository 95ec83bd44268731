package network.assay.contracts.cli.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/** Collects changes to existing files, so that none is written unless all could be prepared. */
final class FileEdits {
  private final Map<Path, String> texts = new LinkedHashMap<>();

  /** The file's text, with the changes so far. */
  String text(Path file) throws IOException {
    String changed = texts.get(file);
    return changed == null ? Files.readString(file) : changed;
  }

  JsonNode json(Path file) throws IOException {
    return Json.forPeople().readTree(text(file));
  }

  FileEdits put(Path file, String text) {
    texts.put(file, text);
    return this;
  }

  /** Replaces the value at a JSON pointer, and keeps the comments and the layout around it. */
  FileEdits set(Path file, String pointer, Object value) throws IOException {
    String text = text(file);
    try (JsonParser parser = Json.forPeople().createParser(text.toCharArray())) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token != JsonToken.PROPERTY_NAME
            && parser.streamReadContext().pathAsPointer().toString().equals(pointer)) {
          int start = (int) parser.currentTokenLocation().getCharOffset();
          parser.skipChildren().finishToken();
          int end = (int) parser.currentLocation().getCharOffset();
          return put(file, text.substring(0, start) + Json.write(value) + text.substring(end));
        }
      }
    }
    throw new ConfigProblem("%s has no setting %s.".formatted(file, pointer.substring(1)));
  }

  /** Keeps each file's owner and mode, because a container may read it as another user. */
  void save() throws IOException {
    for (Map.Entry<Path, String> edit : texts.entrySet()) {
      Path file = edit.getKey().toRealPath();
      if (!Files.readString(file).equals(edit.getValue())) {
        AtomicWriter.PRIVATE.write(
            file,
            draft -> {
              Files.writeString(draft, edit.getValue());
              for (String attribute : List.of("unix:uid", "unix:gid", "unix:mode")) {
                Files.setAttribute(draft, attribute, Files.getAttribute(file, attribute));
              }
            });
      }
    }
  }
}
