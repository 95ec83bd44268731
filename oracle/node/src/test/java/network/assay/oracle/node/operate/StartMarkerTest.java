package network.assay.oracle.node.operate;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartMarkerTest {
  @TempDir private Path folder;

  @Test
  void aNodeIsStartingUntilItsMarkerIsClosed() {
    try (StartMarker _ = StartMarker.write(folder)) {
      StartMarker.write(folder).close(); // A second start, which fails.
      assertThatThrownBy(() -> StartMarker.requireNoStart(folder))
          .hasMessageContaining("The node is starting");
    }
    assertThatCode(() -> StartMarker.requireNoStart(folder)).doesNotThrowAnyException();
  }

  @Test
  void theMarkerOfAKilledProcessMeansNothing() throws IOException {
    Files.writeString(
        folder.resolve("starting"), ProcessHandle.current().pid() + " 2020-01-01T00:00:00Z");

    assertThatCode(() -> StartMarker.requireNoStart(folder)).doesNotThrowAnyException();
  }
}
