package network.assay.coordinator.client.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
    List<T> values = new ArrayList<>();
    int number = 0;
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new ConsumerException(
            "INPUT_SIZE", name + " exceeds " + BYTES_MAX / 1_000_000 + " MB.");
      }
      for (String line :
          (Iterable<String>) SavedText.decode(bytes, name).text().lines()::iterator) {
        number++;
        if (!line.isBlank()) {
          JsonNode tree = JsonMapper.shared().readTree(line.replaceFirst("^\uFEFF", ""));
          require(tree.isObject(), "It must be one JSON object.");
          values.add(convert.apply((ObjectNode) tree));
        }
      }
    } catch (IOException e) {
      throw ConsumerException.unreadable(file, e);
    } catch (JacksonException | IllegalArgumentException e) {
      throw new ConsumerException(
          "BAD_LINE",
          (number == 0 ? "" : name + ", line " + number + ": ")
              + (e instanceof JacksonException json
                  ? "It is not valid JSON. " + json.getOriginalMessage()
                  : e.getMessage()),
          e);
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
