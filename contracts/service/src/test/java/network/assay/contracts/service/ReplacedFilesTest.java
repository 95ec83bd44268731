package network.assay.contracts.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedFilesTest {
  @TempDir Path folder;

  @Test
  void anInterruptedThreadStillReplacesAFileAndMakesItPrivate() throws IOException {
    Path file = Files.writeString(folder.resolve("receipt"), "older and longer");
    Thread.currentThread().interrupt();
    try {
      NewFiles.replace(file, "new".getBytes(UTF_8));
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(file).hasContent("new");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void aFailureLeavesNoDraft() throws IOException {
    Path taken = Files.createDirectories(folder.resolve("taken/child")).getParent();

    assertThatThrownBy(() -> NewFiles.replace(taken, new byte[1])).isInstanceOf(IOException.class);
    assertThat(folder.toFile().list()).containsExactly("taken");
  }
}
