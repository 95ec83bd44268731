package network.assay.contracts.client.chains;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import network.assay.contracts.client.chains.internal.DrawDelay;
import org.junit.jupiter.api.Test;

class DrawDelayTest {
  private static Optional<Duration> measuredMs(long millis) {
    return Optional.of(Duration.ofMillis(millis));
  }

  @Test
  void theDelayOfTwoSecondBlocksIsTooShortOnBase() {
    assertThat(DrawDelay.problem(ChainPreset.BASE_SEPOLIA, Optional.empty(), 900).orElseThrow())
        .contains("900 blocks last 180 s at 200 ms a block", "at least 9000");
    assertThat(DrawDelay.problem(ChainPreset.BASE_SEPOLIA, measuredMs(195), 9_000)).isEmpty();
  }

  @Test
  void aChainThatBecomesFasterThanItsPresetIsNamed() {
    assertThat(DrawDelay.problem(ChainPreset.OP_SEPOLIA, measuredMs(2_000), 900)).isEmpty();
    assertThat(DrawDelay.problem(ChainPreset.OP_SEPOLIA, measuredMs(250), 900).orElseThrow())
        .contains("at least 7200");
    assertThat(DrawDelay.mismatch(ChainPreset.OP_SEPOLIA, Duration.ofMillis(250)).orElseThrow())
        .contains("250 ms", "2000 ms");
    assertThat(DrawDelay.mismatch(ChainPreset.SEPOLIA, Duration.ofMillis(12_400))).isEmpty();
  }
}
