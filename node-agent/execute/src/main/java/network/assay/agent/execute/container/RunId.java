package network.assay.agent.execute.container;

import java.util.regex.Pattern;

/**
 * Identifies one run of a container within an agent. Running the same id again reattaches to the
 * existing container, so a run survives a crash of the agent.
 *
 * @param text at most 64 of a–z, 0–9 and -, beginning with a letter or digit
 */
public record RunId(String text) {
  private static final Pattern SHAPE = Pattern.compile("[a-z0-9][a-z0-9-]{0,63}");

  public RunId {
    if (!SHAPE.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "expected a run's name of 1 to 64 of a-z, 0-9 and -, got \""
              + ArgumentRules.cut(text)
              + "\"");
    }
  }

  @Override
  public String toString() {
    return text;
  }
}
