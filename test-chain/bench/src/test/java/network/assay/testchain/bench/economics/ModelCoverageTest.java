package network.assay.testchain.bench.economics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.oracle.models.listing.AuditCost;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModelCoverageTest {
  private static final LargeModel LARGE = LargeModel.parse("700:40:78:1:1:6144");
  private static final AuditedText CHAT = new AuditedText(2_000, 1);
  private final AuditHardware hardware = new AuditHardware();

  @Test
  void aReferenceServerMakesTwo32BitPassesUnpacksExpertsAndWaitsForItsDisk() {
    AuditHardware.Machine machine =
        hardware.fromDisk(LargeModel.parse("120:12:46:2:0.3:4096"), CHAT, 8).orElseThrow();
    // 6.826 GB are left for texts, which hold 18 chats in both precisions.
    double computeS = (24e9 + 2.0 * 46 * 4_096 * 2_000) / 40e12;
    assertThat(1 / machine.tokensPerS())
        .isCloseTo(2 * (computeS + 108.0 * 13 / 900 / 4_096) + 240.0 / 7 / 36_000, within(1e-9));
    assertThat(machine.cost()).isCloseTo(8 + 0.24 * 3.3, within(1e-9));
  }

  @Test
  void packedExpertsLetTheLargestModelFitTheLargeGpu() {
    assertThat(ReferenceMemory.neededBytes(LARGE))
        .isCloseTo(8.9507e9 * (40 * 6 + 660) / 700 + 6 * 1.8432e9, within(1e6));
    assertThat(hardware.memory(LARGE, CHAT).orElseThrow().gpuGb()).isEqualTo(96);
    assertThat(hardware.inMemory(LARGE, CHAT).gpus()).isEqualTo(10);
  }

  @Test
  void attentionIsMostOfALongTextsWork() {
    LargeModel model = LargeModel.parse("30:3:48:2:0.1:2048:4096");
    assertThat(hardware.inMemory(model, new AuditedText(100_000, 1)).tokensPerS())
        .isCloseTo(200e12 / 6e9 / 7.5536, within(1.0));
  }

  @Test
  void salesCoverAModelOnlyIfABusyMachineEarnsItsCost() {
    // 1,000 tokens a second are the sample of $11,520 a day, of which an oracle gets $144.
    assertThat(coverage(48).breakEven().orElseThrow()).isCloseTo(4_000, within(1e-6));
    assertThat(coverage(143.2).breakEven().orElseThrow())
        .isCloseTo(80 * (2 + 3 * 143.2), within(1e-6));
    assertThat(coverage(288).breakEven()).isEmpty();
    assertThat(coverage(288).priceMin()).isCloseTo(2, within(1e-9));
    assertThat(coverage(288).feeMin()).isCloseTo(0.1, within(1e-9));
  }

  @Test
  void theSuggestionAssumesTheDefaultFee() {
    int bps = InferenceParams.defaults(MarketParams.testnet(), 4).feesOrDefaults().oracleBps();

    assertThat(AuditCost.USUAL_FEE).isCloseTo(bps / 1e4, within(1e-9));
  }

  @Test
  void aSurchargeLetsSalesCoverAMachineThatTheUsualFeeNeverWould() {
    ModelCoverage usual = coverage(300);
    var surcharged = new ModelCoverage(CHAT, usual.machine(), 4, 2, usual.suggestedSurcharge());

    assertThat(usual.breakEven()).isEmpty();
    assertThat(surcharged.surchargePercent()).isEqualTo(9);
    assertThat(surcharged.breakEven().orElseThrow()).isCloseTo(4 * 302 / 0.14, within(1e-6));
  }

  private static ModelCoverage coverage(double machineCost) {
    return new ModelCoverage(CHAT, new AuditHardware.Machine(1, machineCost, 1_000), 4, 2);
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
