package network.assay.testchain.bench.economics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModelCoverageTest {
  private static final LargeModel LARGE = LargeModel.parse("700:40:78:1:1:6144");
  private final AuditHardware hardware = new AuditHardware();

  @Test
  void aReferenceServerMakesTwo32BitPassesAndWaitsForItsDisk() {
    AuditHardware.Machine machine =
        hardware.fromDisk(LargeModel.parse("120:12:46:2:0.3:4096"), 8).orElseThrow();

    // 63.535 GB stay free, which hold 242,368 tokens in both precisions.
    assertThat(1 / machine.tokensPerS())
        .isCloseTo(2 * 1.25 * 24e9 / 60e12 + 240.0 / 7 / 242_368, within(1e-9));
    assertThat(machine.cost()).isCloseTo(40 + 0.24 * 3.3, within(1e-9));
  }

  @Test
  void aReferenceServerNeedsTenBytesForALayersParameterAndSixForTheEmbeddings() {
    assertThat(ReferenceMemory.neededBytes(LARGE))
        .isCloseTo(10 * 8.9507e9 + 6 * 1.8432e9, within(1e6));
    assertThat(hardware.fromDisk(LARGE, 8)).isEmpty();
    assertThat(hardware.inMemory(LARGE).gpus()).isEqualTo(10);
  }

  @Test
  void salesCoverAModelOnlyIfABusyMachineEarnsItsCost() {
    // 1,000 tokens a second are the sample of $11,520 a day, of which an oracle gets $144.
    assertThat(coverage(48).breakEven().orElseThrow()).isCloseTo(4_000, within(1e-6));
    assertThat(coverage(143.2).breakEven().orElseThrow())
        .isCloseTo(80 * (2 + 3 * 143.2), within(1e-6));
    assertThat(coverage(288).breakEven()).isEmpty();
    assertThat(coverage(288).priceMin()).isCloseTo(2, within(1e-9));
  }

  private static ModelCoverage coverage(double machineCost) {
    return new ModelCoverage(LARGE, new AuditHardware.Machine(1, machineCost, 1_000), 4, 2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "30",
        "30:40:48:2:1:64",
        "30:3:0:2:1:64",
        "30:3:48:2:NaN:64",
        "a:3:48:2:1:64",
        "30:3:48:2:1:0",
        "1:1:48:2:1:8192"
      })
  void aModelThatMakesNoSenseIsRefused(String text) {
    assertThatThrownBy(() -> LargeModel.parse(text)).isInstanceOf(IllegalArgumentException.class);
  }
}
