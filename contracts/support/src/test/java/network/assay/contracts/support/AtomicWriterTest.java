package network.assay.contracts.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.contracts.support.AtomicWriter.Option.NEVER_REPLACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicWriterTest {
  @TempDir Path folder;

  /** Replaces a file with more bytes than its process may write. */
  static final class LargeWrite {
    private LargeWrite() {}

    public static void main(String[] args) throws IOException {
      AtomicWriter.STATE.write(Path.of(args[0]), new byte[400_000]);
    }
  }

  /** Like a nearly full disk, a limit on file sizes makes the system write only the first part. */
  @Test
  void aShortWriteFailsAndKeepsTheOldFile() throws Exception {
    Path file = Files.writeString(folder.resolve("state"), "old");
    Process writer =
        new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -f 128 && exec \"$0\" -cp \"$@\"",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                location(AtomicWriter.class) + ":" + location(LargeWrite.class),
                LargeWrite.class.getName(),
                file.toString())
            .redirectErrorStream(true)
            .start();

    assertThat(writer.getInputStream()).asString(UTF_8).contains("java.io.IOException");
    assertThat(writer.waitFor()).isEqualTo(1);
    assertOnlyFile(file, "old");
  }

  @Test
  void rejectedContentKeepsTheOldFile() throws IOException {
    Path file = Files.writeString(folder.resolve("state"), "old");
    AtomicWriter.Content<IllegalStateException> rejected =
        draft -> {
          Files.writeString(draft, "new");
          throw new IllegalStateException("wrong hash");
        };

    assertThatThrownBy(() -> AtomicWriter.STATE.write(file, rejected)).hasMessage("wrong hash");
    assertOnlyFile(file, "old");
  }

  @Test
  void aFailedRenameLeavesNoDraft() throws IOException {
    Path taken = folder.resolve("taken");
    Files.createDirectories(taken.resolve("child"));

    assertThatThrownBy(() -> AtomicWriter.PRIVATE.write(taken, "new"))
        .isInstanceOf(IOException.class);
    assertThat(folder.toFile().list()).containsExactly("taken");
  }

  @Test
  void anInterruptedThreadStillReplacesAFileAndMakesItPrivate() throws IOException {
    Path file = Files.writeString(folder.resolve("receipt"), "older and longer");
    Thread.currentThread().interrupt();
    try {
      AtomicWriter.PRIVATE.write(file, "new");
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertOnlyFile(file, "new");
    assertThat(mode(file)).isEqualTo("rw-------");
  }

  @Test
  void otherFilesFollowTheUmask() throws IOException {
    Path file = folder.resolve("hosts");
    AtomicWriter.STATE.write(file, "new");

    assertThat(mode(file)).isEqualTo(mode(Files.createFile(folder.resolve("plain"))));
  }

  @Test
  void foldersAreCreatedOnlyOnRequest() throws IOException {
    Path file = folder.resolve("a/b/state");

    assertThatThrownBy(() -> AtomicWriter.STATE.write(file, "new")).isInstanceOf(IOException.class);
    assertThat(folder).isEmptyDirectory();

    AtomicWriter.CACHE.write(file, "new");
    assertThat(file).hasContent("new");
  }

  @Test
  void anExistingFileCanBeProtected() throws IOException {
    Path file = folder.resolve("key");
    AtomicWriter writer = AtomicWriter.with(NEVER_REPLACE);
    writer.write(file, "first");

    assertThatThrownBy(() -> writer.write(file, "second"))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertOnlyFile(file, "first");
  }

  @Test
  void theDraftOfAKilledProcessIsReplaced() throws IOException {
    Path left = Files.writeString(folder.resolve("model.part"), "unfinished");
    Path file = folder.resolve("model");

    AtomicWriter.PRIVATE.writeThrough(left, file, draft -> Files.writeString(draft, "new"));

    assertOnlyFile(file, "new");
    assertThat(mode(file)).isEqualTo("rw-------");
  }

  @Test
  void aDownloadSurvivesAFailureToPublishIt() throws IOException {
    Path download = Files.writeString(folder.resolve("download"), "whole");

    assertThatThrownBy(() -> AtomicWriter.STATE.publish(download, folder.resolve("absent/file")))
        .isInstanceOf(IOException.class);
    assertOnlyFile(download, "whole");
  }

  private void assertOnlyFile(Path file, String content) {
    assertThat(file).hasContent(content);
    assertThat(folder.toFile().listFiles()).containsExactly(file.toFile());
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private static Path location(Class<?> type) throws Exception {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }
}
