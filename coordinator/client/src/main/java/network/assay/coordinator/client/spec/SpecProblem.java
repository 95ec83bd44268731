package network.assay.coordinator.client.spec;

/**
 * An error in a specification, with its position.
 *
 * @param line counted from 1
 * @param column counted from 1
 * @param field a JSON pointer; empty for the whole text
 */
public record SpecProblem(int line, int column, String field, String message) {
  /** Formats the error as "file:line:column: message", which editors can parse. */
  public String text(String file) {
    return "%s:%d:%d: %s%s"
        .formatted(file, line, column, field.isEmpty() ? "" : field + ": ", message);
  }
}
