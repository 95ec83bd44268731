package network.assay.contracts.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import network.assay.contracts.protocol.text.SavedText;

/** Creates secret files with mode 600, never overwrites them, and rejects looser permissions. */
final class PrivateFiles {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  /** The size limit of a secret file. Keys, certificates and passwords are far smaller. */
  private static final int BYTES_MAX = 64 << 10;

  private PrivateFiles() {}

  /** Durably creates a file of mode 600. Throws {@link ConfigProblem} if it exists. */
  static void create(Path file, String text) {
    NewFiles.create(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads the file. Throws {@link ConfigProblem} if it is missing, too large or not private. */
  static String read(Path file) {
    if (KeyFiles.isKeyInsteadOfPath(file)) {
      throw new ConfigProblem(KeyFiles.KEY_INSTEAD_OF_PATH);
    }
    try {
      if (isPosix(file)) {
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        if (!OWNER_ONLY.containsAll(mode)) {
          throw new ConfigProblem(
              "%s must be readable by its owner only, but has mode %s. If it is the right file, run chmod 600 on it."
                  .formatted(file, PosixFilePermissions.toString(mode)));
        }
      }
      if (Files.size(file) > BYTES_MAX) {
        throw new ConfigProblem(
            "%s has %s bytes, but the limit is %s.".formatted(file, Files.size(file), BYTES_MAX));
      }
      return SavedText.decode(Files.readAllBytes(file), file.toString()).text();
    } catch (SavedText.NotTextException e) {
      throw new ConfigProblem(String.valueOf(e.getMessage()), e);
    } catch (NoSuchFileException e) {
      throw new ConfigProblem("There is no file " + file, e);
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  private static boolean isPosix(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
