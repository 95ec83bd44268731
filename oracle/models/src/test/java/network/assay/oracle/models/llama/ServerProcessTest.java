package network.assay.oracle.models.llama;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shell script stands in for llama-server. */
class ServerProcessTest {
  private static final String LISTENS =
      "echo 'main: server is listening on http://127.0.0.1:4711'; exec sleep 600";
  private static final String FINDS_GPU =
      "echo 'load: using device CUDA0 (NVIDIA H100 (PCIe)) (0000:01:00.0) - 80000 MiB free';";

  @TempDir Path parent;

  private ServerProcess start(String script) throws IOException {
    return ServerProcess.start(
        List.of("/bin/sh", "-c", script), Map.of(), Files.createDirectories(parent.resolve("run")));
  }

  private String hardware(String script) throws IOException {
    ServerProcess server = start(script + LISTENS);
    ServerProcess.kill(server.process());
    await("the folder's removal")
        .atMost(Duration.ofMinutes(1))
        .until(() -> !Files.exists(parent.resolve("run")));
    return server.hardware();
  }

  @Test
  void theServerEndsWhenItsParentsPipeCloses() throws IOException {
    ServerProcess server = start(LISTENS);
    assertThat(server.port()).isEqualTo(4711);

    server.process().getOutputStream().close();

    await("the server's end")
        .atMost(Duration.ofMinutes(1))
        .until(() -> !server.process().isAlive() && !Files.exists(parent.resolve("run")));
  }

  @Test
  void aGpuIsNamedOnlyIfItHoldsEveryLayer() throws IOException {
    assertThat(hardware(FINDS_GPU + "echo 'offloaded 31/31 layers to GPU';"))
        .isEqualTo("NVIDIA H100 (PCIe)");
    assertThat(hardware(FINDS_GPU + "echo 'offloaded 3/31 layers to GPU';")).isEqualTo("CPU");
    assertThat(hardware("")).isEqualTo("CPU");
  }

  @Test
  void aFailedStartReportsTheLog() {
    assertThatThrownBy(() -> start("echo 'out of memory'; exit 1"))
        .hasMessageContaining("did not start")
        .hasMessageContaining("out of memory");
  }

  @Test
  void aLibraryWithAnotherStructureLayoutIsRefused() {
    int[] current = {512, 2048, 512, 1, 0, 0, 1, 4, 4, 0, -1, -1, -1, -1};
    assertThat(Libllama.threadsField(MemorySegment.ofArray(current))).isEqualTo(7);
    int[] olderBuild = {512, 2048, 512, 1, 4, 4, -1, -1, -1, -1, 0, 0};

    assertThatThrownBy(() -> Libllama.threadsField(MemorySegment.ofArray(olderBuild)))
        .hasMessageContaining("build " + LlamaInstallation.BUILD);
  }
}
