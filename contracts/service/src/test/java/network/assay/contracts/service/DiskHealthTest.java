package network.assay.contracts.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskHealthTest {
  @TempDir Path folder;

  @Test
  void itWarnsBelowTheMinimumAndLeavesNoFile() {
    assertThat(new DiskHealth(folder, 0).get().isUp()).isTrue();
    assertThat(new DiskHealth(folder, Long.MAX_VALUE).get().reason()).contains("Keep at least");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void itWarnsOnlyWhileWritesFail() throws IOException {
    var disk = new DiskHealth(folder.resolve("data"), 0);
    assertThat(disk.get().reason()).contains("Cannot write");
    Files.createDirectory(folder.resolve("data"));
    assertThat(disk.get().isUp()).isTrue();
  }
}
