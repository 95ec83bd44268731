package network.assay.agent.execute.container;

import java.util.regex.Pattern;

/**
 * Identifies an image by the SHA-256 of its OCI manifest or of its configuration.
 *
 * @param text {@code sha256:} and 64 hexadecimal digits in lower case
 */
public record ImageDigest(String text) {
  private static final Pattern SHAPE = Pattern.compile("sha256:[0-9a-f]{64}");

  public ImageDigest {
    if (!SHAPE.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "An image digest must be sha256: and 64 hexadecimal digits, but is \"%s\"."
              .formatted(ArgumentRules.cut(text)));
    }
  }

  public String hex() {
    return text.substring("sha256:".length());
  }

  @Override
  public String toString() {
    return text;
  }
}
