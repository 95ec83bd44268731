package network.assay.oracle.tools.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class KeeperOptionsTest {
  @TempDir private Path folder;

  private KeeperOptions.Terms run(String... options) throws IOException {
    return CommandLine.populateCommand(new KeeperOptions(), options)
        .remembered(folder.resolve("storage.json"));
  }

  @Test
  void aRestartWithoutOptionsKeepsThoseOfTheLastRun() throws IOException {
    assertThat(run().spaceBytes()).isEqualTo(10_000_000_000L);
    KeeperOptions.Terms given = run("--space=100", "--sponsor=0x" + "01".repeat(20));

    assertThat(run()).isEqualTo(given);
    assertThat(run("--space=5").sponsors()).isEmpty();
  }
}
