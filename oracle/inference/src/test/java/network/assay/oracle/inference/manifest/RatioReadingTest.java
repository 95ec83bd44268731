package network.assay.oracle.inference.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.InferenceTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RatioReadingTest {
  private static final RatioLimits LIMITS = new RatioLimits(0.1, 1.6, 5.5, true);
  private static final ReducedSetups FP8 =
      new ReducedSetups(List.of("Transformers 5.27.1 with FP8 weights"));

  private static RatioReading reading(
      long thousandths, int tokens, InferenceTier tier, boolean passed) {
    return new RatioReading(
        new AuditRatio(Bytes32.ZERO, Bytes32.ZERO, thousandths, tokens),
        Optional.of(LIMITS),
        FP8,
        tier,
        passed);
  }

  @ParameterizedTest
  @CsvSource({
    "1040, 64, FULL, true, (Transformers 5.27.1 with FP8 weights)",
    "1040, 64, REDUCED, true, (Transformers 5.27.1 with FP8 weights)",
    "1040, 63, FULL, true, to 4 bits",
    "1900, 16, FULL, true, to 4 bits",
    "3000, 500, REDUCED, true, to 4 bits",
    "1040, 15, FULL, true, nothing",
    "5600, 16, REDUCED, true, nothing",
    "1040, 500, FULL, false, nothing"
  })
  void aRatioRulesOutOnlyWhatItsTokensSeparate(
      long thousandths, int tokens, InferenceTier tier, boolean passed, String expected) {
    assertThat(reading(thousandths, tokens, tier, passed).rulesOut().orElse("nothing"))
        .contains(expected);
  }

  @Test
  void withoutRoomForAReducedTierItSaysNothingAbout8Bits() {
    AuditRatio ratio = new AuditRatio(Bytes32.ZERO, Bytes32.ZERO, 1_000, 500);
    var limits = Optional.of(new RatioLimits(0.1, 3, 3, false));

    assertThat(new RatioReading(ratio, limits, FP8, InferenceTier.FULL, true).rulesOut())
        .contains("weights reduced to 4 bits");
    assertThat(new RatioReading(ratio, Optional.empty(), FP8, InferenceTier.FULL, true).rulesOut())
        .isEmpty();
  }

  @Test
  void onlyARatioBetweenTheLimitsIsLessPrecise() {
    assertThat(reading(3_000, 64, InferenceTier.FULL, false).describe())
        .contains("3.00 times", "1.60", "less precise");
    assertThat(reading(9_000, 64, InferenceTier.FULL, false).isLessPrecise()).isFalse();
    assertThat(reading(3_000, 64, InferenceTier.REDUCED, false).isLessPrecise()).isFalse();
  }

  @Test
  void withoutMeasuredSetupsItRulesOutOnly4BitWeights() {
    AuditRatio ratio = new AuditRatio(Bytes32.ZERO, Bytes32.ZERO, 1_000, 500);
    RatioReading reading =
        new RatioReading(ratio, Optional.of(LIMITS), ReducedSetups.NONE, InferenceTier.FULL, true);

    assertThat(reading.rulesOut()).contains("weights reduced to 4 bits");
  }

  @Test
  void onlyAFewShortPlainNamesAreShown() {
    String cache = "vLLM 0.30.0+cpu with --kv-cache-dtype fp8";
    List<String> names = List.of("", "<b>", "a\nb", "a) and (b", "x".repeat(101), cache, cache);

    assertThat(new ReducedSetups(names).text()).isEqualTo(cache);
    assertThat(new ReducedSetups(IntStream.range(0, 99).mapToObj(i -> "n" + i).toList()).names())
        .hasSize(6);
  }
}
