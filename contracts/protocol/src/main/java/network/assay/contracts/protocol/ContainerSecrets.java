package network.assay.contracts.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Environment variables that only the device can read. Each travels as a small file in a reserved
 * folder of the sealed input. No error of this class quotes a value.
 */
public final class ContainerSecrets {
  /** {@code user:password} for the image's registry. The container does not receive it. */
  public static final String REGISTRY_LOGIN = "ASSAY_REGISTRY_LOGIN";

  public static final int VALUE_BYTES_MAX = 8 * 1024;
  private static final String FOLDER = ".assay-secrets/";
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,127}");

  private ContainerSecrets() {}

  /** The secret's path in the input. */
  public static String path(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new ProtocolException(
          "INVALID_SPEC", "a secret's name of letters, digits and '_'", "other characters");
    }
    return FOLDER + name;
  }

  /** The content of the secret's file. */
  public static byte[] encode(String name, String value) {
    byte[] bytes = value.getBytes(UTF_8);
    if (bytes.length > VALUE_BYTES_MAX) {
      throw invalid(name, "at most " + VALUE_BYTES_MAX + " bytes", bytes.length + " bytes");
    }
    if (value.chars().anyMatch(c -> c == 0 || c == '\n' || c == '\r')) {
      throw invalid(
          name, "one line (send longer text as a sealed input file)", "a line break or NUL");
    }
    return bytes;
  }

  static boolean isSecret(String path) {
    return path.startsWith(FOLDER);
  }

  /** The secrets in an untrusted input, by name. */
  public static SortedMap<String, String> of(FilePackage.Input input) {
    if (input.stored().keySet().stream().anyMatch(ContainerSecrets::isSecret)) {
      throw new ProtocolException("INVALID_SPEC", "secrets within the input", "a stored file");
    }
    SortedMap<String, String> secrets = new TreeMap<>();
    input
        .files()
        .forEach((path, bytes) -> {
          if (isSecret(path)) {
            String name = path.substring(FOLDER.length());
            String _ = path(name);
            String value = new String(bytes, UTF_8);
            if (!Arrays.equals(encode(name, value), bytes)) {
              throw invalid(name, "UTF-8", "other bytes");
            }
            secrets.put(name, value);
          }
        });
    return secrets;
  }

  /** The files that the container finds in its input folder. */
  public static FilePackage.Input without(FilePackage.Input input) {
    SortedMap<String, byte[]> files = new TreeMap<>(input.files());
    files.keySet().removeIf(ContainerSecrets::isSecret);
    return new FilePackage.Input(files, input.stored());
  }

  private static ProtocolException invalid(String name, String want, String got) {
    return new ProtocolException("INVALID_SPEC", "secret " + name + ": " + want, got);
  }
}
