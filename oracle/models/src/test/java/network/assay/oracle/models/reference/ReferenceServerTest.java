package network.assay.oracle.models.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.models.vllm.VllmProcess;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reference server on the renderer's installation, with tiny models. */
@Tag("deep")
@Timeout(1_800)
class ReferenceServerTest {
  @TempDir Path folder;

  @BeforeEach
  void requirePython() {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"check_server.py", "check_memory.py"})
  void allFamiliesGiveTheLogitsOfTransformersWithinTheirMemory(String script) throws Exception {
    Path log = folder.resolve("log");
    ProcessBuilder python =
        new ProcessBuilder(
                RendererInstallation.require(System.out::println)
                    .resolveSibling("python")
                    .toString(),
                "-B",
                "src/test/resources/reference/" + script)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    python
        .environment()
        .put("PYTHONPATH", "src/main/resources/network/assay/oracle/models/reference");
    python.environment().putAll(ReferenceServer.ENVIRONMENT);
    int status = python.start().waitFor();
    assertThat(status).as(Files.readString(log)).isZero();
  }

  @Test
  void anUnknownFormatIsToldFromOtherFailedStarts() throws Exception {
    Files.writeString(
        folder.resolve("config.json"), "{\"quantization_config\": {\"quant_method\": \"gptq\"}}");
    ModelException failure =
        catchThrowableOfType(
            ModelException.class,
            () ->
                new ReferenceServer(folder, ReferenceOptions.DEFAULT, VllmProcess.ANY_PORT, _ -> {})
                    .close());
    assertThat(ReferenceServer.unsupportedBy(failure).orElseThrow())
        .startsWith("The reference server reads BF16")
        .endsWith("gptq.");
    assertThat(ReferenceServer.unsupportedBy(new ModelException("Error: out of memory"))).isEmpty();
  }
}
