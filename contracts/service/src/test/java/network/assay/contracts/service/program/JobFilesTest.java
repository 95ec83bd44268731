package network.assay.contracts.service.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.protocol.program.FileRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobFilesTest {
  private static final byte[] CONTENT = {1, 2};

  @TempDir Path folder;

  @Test
  void onlyContentWithTheExpectedRootIsStored() throws IOException {
    FileRef file = describeContent();
    JobFiles files = new JobFiles(folder.resolve("job"));

    assertThatThrownBy(() -> files.write(file, out -> out.write(9)))
        .hasMessageContaining("WRONG_FILE");
    assertThat(folder.resolve("job")).isEmptyDirectory();

    files.write(file, out -> out.write(CONTENT));
    assertThat(files.path(file)).hasBinaryContent(CONTENT);
  }

  @Test
  void anUploadAppearsWithItsLastPart() throws IOException {
    FileRef file = describeContent();
    JobFiles files = new JobFiles(folder.resolve("job"));

    assertThat(files.append(file, 0, new byte[] {1})).isEqualTo(1);
    assertThat(files.has(file)).isFalse();
    assertThat(files.append(file, 1, new byte[] {2})).isEqualTo(2);
    assertThat(files.path(file)).hasBinaryContent(CONTENT);
  }

  private FileRef describeContent() throws IOException {
    return JobFiles.describe(Files.write(folder.resolve("source"), CONTENT));
  }
}
