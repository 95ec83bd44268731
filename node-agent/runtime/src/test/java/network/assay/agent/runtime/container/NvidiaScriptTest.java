package network.assay.agent.runtime.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import network.assay.agent.runtime.container.host.Commands;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NvidiaScriptTest {
  @ParameterizedTest
  @CsvSource({
    "nvidiactl nvidia-uvm nvidia3, 0, true",
    "nvidiactl nvidia-uvm nvidia3, 12, true",
    "nvidiactl nvidia-uvm nvidia3, 127, true",
    "nvidiactl nvidia-uvm nvidia3, 18, false",
    "nvidiactl nvidia3, 0, false",
    "nvidiactl nvidia-uvm, 0, false",
    "dxg, 9, true"
  })
  void aGpuNeedsItsNodesAndADriverThatAnswers(
      String nodes, int smiCode, boolean passes, @TempDir Path dev) throws Exception {
    for (String node : nodes.split(" ", -1)) {
      Files.createFile(dev.resolve(node));
    }
    String script =
        SelfTest.TEST_NVIDIA
            .replace("/dev/", dev + "/")
            .replace("/usr/bin/nvidia-smi -L", "(exit " + smiCode + ")");
    assertThat(Commands.run(Map.of(), Duration.ofMinutes(1), List.of("bash", "-ec", script)).ok())
        .isEqualTo(passes);
  }
}
