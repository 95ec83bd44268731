package network.assay.agent.runtime.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * File names in UTF-8, whatever the locale. Java encodes names in the locale's character set, which
 * is ASCII for a service without {@code LANG}. Only a file URI carries a name's exact bytes.
 */
public final class Utf8Paths {
  private Utf8Paths() {}

  /** The path whose bytes are the text in UTF-8. */
  public static Path of(String text) {
    if (isAscii(text)) {
      return Path.of(text);
    }
    StringBuilder uri = new StringBuilder("file:///");
    for (byte b : text.replaceFirst("^/+", "").getBytes(UTF_8)) {
      uri.append(b == '/' ? "/" : "%" + HexFormat.of().toHexDigits(b));
    }
    Path absolute = Path.of(URI.create(uri.toString()));
    return text.startsWith("/") ? absolute : absolute.subpath(0, absolute.getNameCount());
  }

  /** The path's bytes as UTF-8, with U+FFFD for malformed ones. */
  public static String text(Path path) {
    if (isAscii(path.toString())) {
      return path.toString();
    }
    String absolute = Path.of("/").resolve(path).toUri().getPath().replaceFirst("/$", "");
    return path.isAbsolute() ? absolute : absolute.substring(1);
  }

  public static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }
}
