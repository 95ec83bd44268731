package network.assay.agent.engines.llama;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import network.assay.oracle.models.llama.Footprint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {
  /** 4.3 GB of weights and their buffers; 36 layers with 8 KV heads of size 128. */
  private static final Footprint FOUR_B = new Footprint(4_920_000_000L, 147_456);

  @ParameterizedTest
  @CsvSource({"8, 1, 15360", "12, 4, 9728", "24, 4, 28160", "200, 4, 262144"})
  void slotsAndContextFitTheDevice(long gigabytes, int slots, int context) {
    MemoryPlan plan = new MemoryPlan(4, 262_144).fit(FOUR_B, gigabytes * 1_000_000_000, 0.9, false);
    assertThat(plan).isEqualTo(new MemoryPlan(slots, context));
  }

  @Test
  void aChosenContextCostsSlotsOrSaysWhatItNeeds() {
    MemoryPlan wanted = new MemoryPlan(4, 32_768);
    assertThat(wanted.fit(FOUR_B, 24_000_000_000L, 0.9, true)).isEqualTo(new MemoryPlan(3, 32_768));
    assertThatThrownBy(() -> wanted.fit(FOUR_B, 8_000_000_000L, 0.9, true))
        .hasMessageContainingAll("needs 9.8 GB", "8.0 GB are free");
  }
}
