package network.assay.agent.engines.chat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import org.junit.jupiter.api.Test;

class QualificationTest {
  private static final ModelFile WEIGHTS = new ModelFile("model.gguf", "a".repeat(64), 9);
  private static final Manifest MIXTURE =
      new Manifest(
          "mixture",
          "chat",
          "BF16",
          8192,
          new Manifest.Source("acme/mixture", "c".repeat(40), List.of(WEIGHTS)),
          Map.of(Manifest.WEIGHTS, WEIGHTS, Manifest.TOKENIZER, WEIGHTS),
          Map.of(),
          Map.of(Manifest.DISTANCE, 0.3),
          Map.of());

  private static String refusal(InferenceTier tier, double shareOfBand) {
    return Qualification.tooFar(
        MIXTURE, new EngineProfile(Sampler.LLAMA, tier, 1, 8192), shareOfBand);
  }

  /** Granite 3.1 1B as Q8_0 lies at 75 % of the band. */
  @Test
  void aNarrowMissNamesThePublishedWeightsAndTheReducedTier() {
    assertThat(refusal(InferenceTier.FULL, 0.75))
        .contains("set \"quant\" to \"BF16\"", "\"reduced\", where this engine is at 38 %")
        .doesNotContain("Q8_0");
  }

  @Test
  void theReducedTierIsNamedOnlyIfItWouldQualify() {
    assertThat(refusal(InferenceTier.FULL, 1.5)).doesNotContain("reduced");
    assertThat(refusal(InferenceTier.REDUCED, 0.75)).doesNotContain("reduced");
  }
}
