package network.assay.oracle.models.listing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;

/**
 * The names of vLLM's parsers for a model.
 *
 * @param tool empty if the model has no tool format
 * @param reasoning empty if it writes no reasoning trace
 */
public record Parsers(String tool, String reasoning) {
  /** Looks a model up in families.csv. */
  public static Parsers of(String architecture, String template) {
    try (InputStream in =
        Objects.requireNonNull(Parsers.class.getResourceAsStream("families.csv"))) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> List.of(line.split(",", -1)))
          .filter(row -> architecture.matches(row.get(0)) && template.contains(row.get(1)))
          .findFirst()
          .map(row -> new Parsers(row.get(2), row.get(3)))
          .orElse(new Parsers("", ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
