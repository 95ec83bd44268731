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

/**
 * Files with secrets: mode 600 from their first byte, never overwritten, refused where others can
 * read them.
 */
final class PrivateFiles {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  /** Keys, certificates and passwords are short. */
  private static final int BYTES_MAX = 64 << 10;

  private PrivateFiles() {}

  /**
   * Effects: the text, durable, in a new file of mode 600. Throws {@link ConfigProblem} where the
   * file exists.
   */
  static void create(Path file, String text) {
    NewFiles.create(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * The file's text. Throws {@link ConfigProblem} where it is missing, too long, or readable by
   * others.
   */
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
