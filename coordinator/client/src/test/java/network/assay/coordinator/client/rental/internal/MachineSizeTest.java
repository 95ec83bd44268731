package network.assay.coordinator.client.rental.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineSizeTest {
  private static final MachineSize ORDERED = new MachineSize(4_000, 1_000, 2);

  @ParameterizedTest
  @CsvSource({"4000 950 2, true", "3000 1000 2, false", "4000 800 2, false", "4000 1000 1, false"})
  void aSmallerMachineIsNoticedAmongTheImagesOwnOutput(String seen, boolean meets) {
    assertThat(
            MachineSize.parse("Welcome 9 9 9\nassay-size " + seen + "\n")
                .orElseThrow()
                .meets(ORDERED))
        .isEqualTo(meets);
  }

  @Test
  void otherOutputShowsNoMachine() {
    assertThat(MachineSize.parse("assay-size 1 " + "9".repeat(30) + " 1")).isEmpty();
  }
}
