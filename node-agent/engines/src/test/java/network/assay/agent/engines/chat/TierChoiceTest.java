package network.assay.agent.engines.chat;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.checkpoint.LongSample;
import network.assay.oracle.models.checkpoint.ReferenceLogits;
import network.assay.oracle.models.listing.CheckpointListing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TierChoiceTest {
  private static final LongSample SAMPLE =
      new LongSample(1, new ReferenceLogits.Sample(new int[0], List.of()), 0.2);

  @ParameterizedTest
  @CsvSource({
    "1.1, FULL, true, FULL, true",
    "1.5, FULL, true, REDUCED, true",
    "1.1, REDUCED, true, REDUCED, true",
    "5.2, FULL, true, REDUCED, false",
    "3.0, FULL, false, FULL, false"
  })
  void anEngineSellsAtTheBestTierThatLeavesItRoom(
      double ratio,
      InferenceTier asked,
      boolean hasReducedTier,
      InferenceTier expected,
      boolean qualifies) {
    TierChoice choice =
        TierChoice.of(
            new RatioLimits(0.1, 1.6, 5.5, hasReducedTier), SAMPLE, ratio * SAMPLE.noise(), asked);
    assertThat(choice.tier()).isEqualTo(expected);
    assertThat(choice.qualifies()).isEqualTo(qualifies);
  }

  @Test
  void aReportOfRelease040HasNoRatiosAndNoTiers() {
    CheckpointListing.Report released =
        CheckpointListing.Report.read(Path.of("src/test/resources/granite-calibration.json"));
    assertThat(released.calibration().ratios()).isEmpty();
    assertThat(ChatServing.DEFAULT.tierOf(released.manifest())).isEqualTo(InferenceTier.NONE);
  }
}
