package network.assay.testchain.bench.economics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModelCoverageTest {
  private static final LargeModel LARGE = LargeModel.parse("700:40:78:1:1");
  private final AuditHardware hardware = new AuditHardware();

  @Test
  void aReferenceServerMakesTwo32BitPassesAndWaitsForItsDisk() {
    AuditHardware.Machine machine = hardware.fromDisk(LARGE, 8).orElseThrow();

    assertThat(1 / machine.tokensPerS())
        .isCloseTo(2 * 1.25 * 80e9 / 60e12 + 100.0 / 250_000, within(1e-9));
    assertThat(machine.cost()).isCloseTo(40 + 0.7 * 3.3, within(1e-9));
    assertThat(hardware.inMemory(LARGE).gpus()).isEqualTo(10);
    assertThat(hardware.fromDisk(LargeModel.parse("1000:32:61:1:1"), 8)).isEmpty();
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
  @ValueSource(strings = {"30", "30:40:48:2:1", "30:3:0:2:1", "30:3:48:2:NaN", "a:3:48:2:1"})
  void aModelThatMakesNoSenseIsRefused(String text) {
    assertThatThrownBy(() -> LargeModel.parse(text)).isInstanceOf(IllegalArgumentException.class);
  }
}
