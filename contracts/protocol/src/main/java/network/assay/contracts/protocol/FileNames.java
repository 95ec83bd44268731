package network.assay.contracts.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;
import java.util.regex.Pattern;

/** The rules for the paths of a container's input and output files. */
public final class FileNames {
  public static final int PATH_BYTES_MAX = 256;
  public static final int DEPTH_MAX = 16;
  private static final int NAME_BYTES_MAX = 255;
  private static final int SHOWN_MAX = 80;

  private static final Pattern PLAIN =
      Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,99}(/[A-Za-z0-9_-][A-Za-z0-9._-]{0,99}){0,7}");

  /** Characters that could forge a terminal line, reorder a name or separate folders on Windows. */
  private static final Pattern UNSAFE =
      Pattern.compile("[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\\\\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}]");

  private FileNames() {}

  /** Whether a job may use the path without {@link ContainerFeature#FILE_NAMES}. */
  public static boolean isPlain(String path) {
    return path.length() <= PATH_BYTES_MAX && PLAIN.matcher(path).matches();
  }

  /** The rule that the path breaks; empty if it is valid. */
  public static Optional<String> violation(String path) {
    if (path.length() > PATH_BYTES_MAX || path.getBytes(UTF_8).length > PATH_BYTES_MAX) {
      return Optional.of("a path of at most " + PATH_BYTES_MAX + " bytes");
    }
    if (UNSAFE.matcher(path).find()) {
      return Optional.of("a path without control characters and backslashes");
    }
    String[] names = path.split("/", -1);
    if (names.length > DEPTH_MAX) {
      return Optional.of("a path of at most " + DEPTH_MAX + " levels");
    }
    for (String name : names) {
      if (name.isEmpty() || name.equals(".") || name.equals("..")) {
        return Optional.of("a relative path without \".\", \"..\" and empty names");
      }
      if (name.getBytes(UTF_8).length > NAME_BYTES_MAX) {
        return Optional.of("file names of at most " + NAME_BYTES_MAX + " bytes");
      }
    }
    return Optional.empty();
  }

  /** Refuses a path that no job may use. */
  public static void require(String path) {
    Optional<String> rule = violation(path);
    if (rule.isPresent()) {
      throw new ProtocolException("INVALID_SPEC", "path: " + rule.get(), quoted(path));
    }
  }

  static void requirePlain(String path) {
    if (!isPlain(path)) {
      throw new ProtocolException(
          "INVALID_SPEC",
          "path: letters, digits, '.', '_' and '-', or the feature file-names",
          quoted(path));
    }
  }

  /** Decodes a path from untrusted bytes, which must be well-formed UTF-8. */
  public static String decode(byte[] bytes) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new ProtocolException(
          "INVALID_SPEC", "path: a name in UTF-8", quoted(new String(bytes, UTF_8)));
    }
  }

  /** An untrusted name in quotes, shortened and safe to print. */
  public static String quoted(String path) {
    String shown = path.length() > SHOWN_MAX ? path.substring(0, SHOWN_MAX) + "…" : path;
    return '"' + UNSAFE.matcher(shown).replaceAll("?") + '"';
  }
}
