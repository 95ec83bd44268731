package network.assay.agent.engines.vllm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.oracle.models.vllm.RendererInstallation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The plug-in, as pip installs it, with the pinned vLLM's kernels in Triton's interpreter. */
@Tag("integration")
@Tag("deep")
@Timeout(1_800)
class SpeculationTest {
  @TempDir Path folder;

  @Test
  void speculationGivesTheSeededTokens() throws Exception {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    String python =
        RendererInstallation.require(System.out::println).resolveSibling("python").toString();
    // pip builds inside the source folder.
    run("cp", "-r", "vllm-speculation", folder.toString());
    run(python, "-m", "pip", "install", "--target", folder + "/site", folder + "/vllm-speculation");

    assertThat(run(python, "-B", "src/test/resources/check_speculation.py"))
        .contains("1000 seeded tokens are equal");
  }

  private String run(String... command) throws Exception {
    Path log = folder.resolve("log");
    var process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    process.environment().put("PYTHONPATH", folder + "/site");
    int status = process.start().waitFor();
    assertThat(status).as(Files.readString(log)).isZero();
    return Files.readString(log);
  }
}
