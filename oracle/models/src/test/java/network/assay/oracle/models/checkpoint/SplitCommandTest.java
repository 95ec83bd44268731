package network.assay.oracle.models.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.manifest.SealedServing;
import network.assay.oracle.models.vllm.EngineCapacity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SplitCommandTest {
  private static final ModelFile FILE = new ModelFile("weights.sha256", "ab".repeat(32), 1);
  private static final Manifest MODEL =
      new Manifest(
          "a/b",
          ModelKind.SEALED_CHECKPOINT.id(),
          "BF16",
          100,
          new Manifest.Source("a/b", "c".repeat(40), List.of(FILE)),
          Map.of(Manifest.WEIGHTS, FILE),
          Map.of(),
          Map.of(),
          Map.of());

  @TempDir Path folder;

  @Test
  void aSealedOnlyModelRunsWithItsManifestsSettingsAndWithoutTheLimitsOfAudits() {
    Manifest audited =
        new Manifest(
            "a/b",
            ModelKind.VISION_CHECKPOINT.id(),
            "fp8",
            100,
            MODEL.source(),
            MODEL.files(),
            Map.of(),
            Map.of(),
            Map.of(ServeCommand.ARCHITECTURE, "Qwen3MoeForCausalLM"));
    Manifest sealed =
        audited.sealedOnlyWithImages().withSettings(new SealedServing(true, 3).toSettings());

    assertThat(ServeCommand.exactVariables(audited)).containsKey("VLLM_USE_DEEP_GEMM");
    assertThat(ServeCommand.exactVariables(sealed)).isEmpty();
    assertThat(ServeCommand.inTee("vllm", sealed, folder, 1))
        .doesNotContain("--language-model-only")
        .endsWith(
            "--kv-cache-dtype",
            "fp8",
            "--speculative-config",
            "{\"method\":\"mtp\",\"num_speculative_tokens\":3}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"num_attention_heads":128}                | 8 | ' --tensor-parallel-size 8 --disable-custom-all-reduce'
          {"text_config":{"num_attention_heads":28}} | 8 | ' --tensor-parallel-size 4 --disable-custom-all-reduce'
          {"num_attention_heads":40,"num_key_value_heads":10} | 8 | ' --tensor-parallel-size 2 --disable-custom-all-reduce'
          {"num_attention_heads":64,"num_key_value_heads":4}  | 8 | ' --tensor-parallel-size 8 --disable-custom-all-reduce'
          {"num_attention_heads":9}                  | 8 | ''
          {"num_attention_heads":128}                | 1 | ''
          """)
  void theModelIsSplitByADivisorOfItsHeads(String config, int gpus, String split)
      throws IOException {
    Files.writeString(folder.resolve("config.json"), config);

    assertThat(String.join(" ", ServeCommand.inTee("vllm", MODEL, folder, gpus)))
        .isEqualTo(
            "vllm serve %s --served-model-name model --load-format safetensors"
                + " --allowed-media-domains none.invalid --language-model-only --host 127.0.0.1"
                + " --max-model-len auto --max-num-seqs %d --enable-scale-out%s",
            folder, EngineCapacity.SLOTS_MAX, split);
  }
}
