package network.assay.oracle.models.vllm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VllmProcessTest {
  @TempDir Path folder;

  private void start(int port) {
    VllmProcess.start(List.of("true"), port, Map.of(), folder.resolve("log")).close();
  }

  @Test
  void aPortThatIsInUseOrOutOfRangeIsNamedBeforeAnythingStarts() throws IOException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> start(other.getLocalPort()))
          .hasMessageContaining(other.getLocalPort() + " is in use");
    }
    assertThatThrownBy(() -> start(70_000)).hasMessageContaining("not 70000");
    assertThat(folder).isEmptyDirectory();
  }
}
