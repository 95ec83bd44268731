package network.assay.oracle.models.vllm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The cache of assay_tokens.py, in the renderer's Python. {@code -Dassay.seed} repeats a run. */
@Tag("integration")
@Tag("deep")
@Timeout(1_800)
class CachedTokensTest {
  private static final List<String> TOKENIZERS =
      List.of(
          "HuggingFaceTB/SmolLM2-135M-Instruct",
          "HuggingFaceTB/SmolLM3-3B",
          "HuggingFaceTB/SmolVLM-256M-Instruct",
          "ibm-granite/granite-3.1-1b-a400m-instruct",
          "ibm-granite/granite-3.3-2b-instruct",
          "ibm-granite/granite-4.0-350m",
          "openai-community/gpt2",
          "google-t5/t5-small",
          "google-bert/bert-base-uncased",
          "FacebookAI/roberta-base",
          "FacebookAI/xlm-roberta-base");

  @Test
  void cachedTokensEqualWholeOnes(@TempDir Path folder) throws Exception {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    List<String> command = new ArrayList<>();
    command.add(
        RendererInstallation.require(System.out::println).resolveSibling("python").toString());
    command.addAll(List.of("-B", "src/test/resources/renderer/check_tokens.py"));
    command.add(Long.getLong("assay.seed", System.nanoTime()).toString());
    command.addAll(TOKENIZERS);
    Path log = folder.resolve("log");
    var python = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    python.environment().put("PYTHONPATH", "src/main/resources/network/assay/oracle/models/vllm");
    python.environment().put("VLLM_TARGET_DEVICE", "cpu");

    int status = python.start().waitFor();

    System.out.println(Files.readString(log));
    assertThat(status).as(Files.readString(log)).isZero();
    assertThat(Files.readString(log)).contains("SmolLM3-3B: cached at");
  }
}
