package network.assay.contracts.protocol.image;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.FileNames;
import network.assay.contracts.protocol.ProtocolException;
import tools.jackson.databind.JsonNode;

/** The operating system and CPU architecture that an image is built for, in OCI's names. */
public record ImagePlatform(String os, String architecture) {
  public static final ImagePlatform DEFAULT = new ImagePlatform("linux", "amd64");
  private static final Pattern TEXT = Pattern.compile("([a-z0-9]{1,16})/([a-z0-9_]{1,16})(/v.)?");

  /** Parses text such as {@code linux/arm64}. A variant is ignored. */
  public static ImagePlatform parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new ProtocolException(
          "INVALID_SPEC", "a platform such as linux/amd64", FileNames.quoted(text));
    }
    return new ImagePlatform(parts.group(1), linux(parts.group(2)).architecture());
  }

  /** Linux on a CPU as Java's {@code os.arch} or {@code uname -m} names it. */
  public static ImagePlatform linux(String cpu) {
    return new ImagePlatform(
        "linux",
        switch (cpu) {
          case "x86_64" -> "amd64";
          case "aarch64" -> "arm64";
          default -> cpu;
        });
  }

  /** Reads an index entry's {@code platform}, or an image's configuration. */
  public static ImagePlatform of(JsonNode node) {
    return new ImagePlatform(word(node.path("os")), word(node.path("architecture")));
  }

  private static String word(JsonNode node) {
    String text = node.asString("");
    return text.matches("[a-z0-9_]{1,16}") ? text : "unknown";
  }

  @Override
  public String toString() {
    return os + "/" + architecture;
  }
}
