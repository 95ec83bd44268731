package network.assay.oracle.inference.chat.request;

/**
 * A function call as the model reads and writes it: one line of JSON between two tags.
 *
 * @param arguments a JSON object
 */
public record ToolCall(String name, String arguments) {
  public static final String OPEN = "<tool_call>";
  public static final String BEFORE_NAME = "{\"name\": \"";
  public static final String AFTER_NAME = "\", \"arguments\": ";

  /** How the arguments of a custom tool start. */
  public static final String BEFORE_INPUT = "{\"input\": ";

  static final String CLOSE = "}</tool_call>";

  public String text() {
    return OPEN + BEFORE_NAME + name + AFTER_NAME + arguments + CLOSE;
  }
}
