package network.assay.contracts.cli.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.cli.config.NetworkFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TeamFolderTest {
  @TempDir Path root;

  @Test
  void aRoleThatHasMovedKeepsItsAddressAndGetsNoNewKey() throws Exception {
    TeamFolder folder = new TeamFolder(root, 1);
    Seat seat = Seat.named("oracle-1");
    NetworkFile.Oracle node = folder.node(seat, "node.example");

    Files.move(root.resolve("oracle-1"), root.resolve("elsewhere"));

    assertThat(folder.node(seat, "node.example")).isEqualTo(node);
    assertThat(root.resolve("oracle-1")).doesNotExist();
  }

  @Test
  void aStepIsFoundUntilItEnds() throws Exception {
    RunningStep step = new RunningStep(root.resolve("state/step"));
    assertThat(step.find()).isEmpty();
    Process process = new ProcessBuilder("cat").start();
    try {
      step.remember(process.toHandle());
      assertThat(step.find()).contains(process.toHandle());
    } finally {
      process.destroy();
      process.waitFor();
    }
    assertThat(step.find()).isEmpty();
  }
}
