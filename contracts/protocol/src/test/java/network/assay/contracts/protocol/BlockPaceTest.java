package network.assay.contracts.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class BlockPaceTest {
  private static BlockPace after(long... timestampsS) {
    BlockPace pace = BlockPace.UNKNOWN;
    for (int number = 0; number < timestampsS.length; number++) {
      pace = pace.observe(number, timestampsS[number]);
    }
    return pace;
  }

  @Test
  void aMarginGrowsWithTheIntervalAndKeepsItsMinimum() {
    assertThat(after(0, 12, 24, 36).marginS(5, 15)).isEqualTo(60);
    assertThat(after(0, 2, 4, 6).marginS(5, 15)).isEqualTo(15);
    assertThat(after(0, 12).marginS(5, 15)).isEqualTo(15);
  }

  @Test
  void missedSlotsAndTimeJumpsDoNotChangeTheEstimate() {
    assertThat(after(0, 12, 36, 48, 60, 84, 96).intervalMs()).isEqualTo(12_000);
    assertThat(after(0, 1, 2, 3, 603, 1203, 1803, 2403).intervalMs()).isEqualTo(1_000);
  }

  @Test
  void skippedRepeatedAndReorganisedBlocksAreHandled() {
    BlockPace pace =
        after(0)
            .observe(100, 25)
            .observe(100, 25)
            .observe(96, 24)
            .observe(196, 49)
            .observe(296, 74);

    assertThat(pace.intervalMs()).isEqualTo(250);
    assertThat(pace.marginS(5, 0)).isEqualTo(2);
  }

  @Test
  void theEstimateFollowsAChangeOfPace() {
    BlockPace pace = BlockPace.ofSeconds(2);
    for (int number = 0; number <= BlockPace.SAMPLES_MAX; number++) {
      pace = pace.observe(number, 12L * number);
    }

    assertThat(pace.intervalMs()).isEqualTo(12_000);
  }

  @Test
  void blocksThatShareATimestampGiveTheirMeanInterval() {
    assertThat(after(0, 0, 0, 1, 1, 1, 1, 1, 2, 2, 2, 2, 2, 3, 3, 3).intervalMs()).isEqualTo(200);
    assertThat(BlockPace.of(Duration.ofMillis(200)).marginS(9_000, 0)).isEqualTo(1_800);
  }
}
