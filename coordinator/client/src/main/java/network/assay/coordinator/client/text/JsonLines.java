package network.assay.coordinator.client.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.coordinator.client.ConsumerException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads JSON Lines in any usual encoding, with any line ending and blank lines. */
public final class JsonLines {
  public static final int BYTES_MAX = 50_000_000;

  private JsonLines() {}

  /**
   * Converts every line, and names the first bad one by its number.
   *
   * @param convert throws {@link IllegalArgumentException} with what is wrong
   */
  public static <T> List<T> read(Path file, String name, Function<ObjectNode, T> convert) {
    try {
      return parse(
          SavedText.decode(bytes(file, name), name).text(),
          name,
          (_, object) -> convert.apply(object));
    } catch (SavedText.NotTextException e) {
      throw new ConsumerException("BAD_LINE", String.valueOf(e.getMessage()), e);
    }
  }

  /** A file's content, up to {@link #BYTES_MAX}. */
  public static byte[] bytes(Path file, String name) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new ConsumerException(
            "INPUT_SIZE", name + " exceeds " + BYTES_MAX / 1_000_000 + " MB.");
      }
      return bytes;
    } catch (IOException e) {
      throw ConsumerException.unreadable(file, e);
    }
  }

  /** Like {@link #read}, for a text. {@code convert} also gets each line's number. */
  public static <T> List<T> parse(
      String text, String name, BiFunction<Integer, ObjectNode, T> convert) {
    List<T> values = new ArrayList<>();
    int number = 0;
    try {
      for (String line : (Iterable<String>) text.lines()::iterator) {
        number++;
        if (!line.isBlank()) {
          JsonNode tree = JsonMapper.shared().readTree(line.replaceFirst("^\uFEFF", ""));
          require(tree.isObject(), "It must be one JSON object.");
          values.add(convert.apply(number, (ObjectNode) tree));
        }
      }
    } catch (JacksonException | IllegalArgumentException e) {
      String cause =
          e instanceof JacksonException json
              ? "It is not valid JSON. " + json.getOriginalMessage()
              : e.getMessage();
      throw new ConsumerException("BAD_LINE", name + ", line " + number + ": " + cause, e);
    }
    if (values.isEmpty()) {
      throw new ConsumerException("BAD_LINE", name + " is empty.");
    }
    return values;
  }

  public static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}
