package network.assay.oracle.tools.device.trace;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.text.SavedText;

/**
 * Reads the files that a user names. Failures are {@link IllegalArgumentException}s for the user.
 */
public final class UserFiles {
  private UserFiles() {}

  /** A class that ships with Assay, or else a class file. */
  public static DeviceClass deviceClass(String nameOrFile) {
    DeviceClass found =
        DeviceClasses.builtIn(nameOrFile).orElseGet(() -> classFile(Path.of(nameOrFile)));
    requireReadings(found);
    return found;
  }

  public static void requireReadings(DeviceClass deviceClass) {
    if (deviceClass.fields().isEmpty()) {
      throw new IllegalArgumentException(
          "The class %s has no readings, because the oracles measure it. Use assay device join."
              .formatted(deviceClass.name()));
    }
  }

  private static DeviceClass classFile(Path file) {
    if (!Files.exists(file)) {
      throw new IllegalArgumentException(
          file
              + " is neither a class file nor one of "
              + String.join(", ", DeviceClasses.NAMES)
              + ".");
    }
    byte[] bytes = read(file, 4 * DeviceClass.BYTES_MAX);
    try {
      return DeviceClass.parse(SavedText.decode(bytes, file.toString()).utf8());
    } catch (ProtocolException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  static byte[] read(Path file, int bytesMax) {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, file.toString(), bytesMax);
    } catch (IOException e) {
      String cause = e instanceof NoSuchFileException ? "no such file" : e.getMessage();
      throw new IllegalArgumentException("Cannot read " + file + ": " + cause + ".", e);
    }
  }

  static byte[] read(InputStream in, String name, int bytesMax) throws IOException {
    byte[] bytes = in.readNBytes(bytesMax + 1);
    if (bytes.length > bytesMax) {
      throw new IllegalArgumentException(
          name + " is larger than the limit of " + bytesMax + " bytes.");
    }
    return bytes;
  }
}
