package network.assay.oracle.inference.manifest;

import java.util.Locale;
import java.util.Optional;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceTier;

/**
 * What an audit's ratio says about one answer, in words for consumers. The Verify page repeats them
 * in verify-ratio.ts.
 *
 * @param limits empty if the model's manifest is not at hand
 * @param passed whether every oracle passed the answer. A low ratio clears no answer that failed
 *     another check.
 */
public record RatioReading(
    AuditRatio ratio,
    Optional<RatioLimits> limits,
    ReducedSetups reduced,
    InferenceTier tier,
    boolean passed) {
  /** With fewer tokens, the ratios of 8-bit weights overlap those of BF16. */
  public static final int TOKENS_FOR_8_BITS = 64;

  private static final int TOKENS_FOR_4_BITS = 16;
  private static final String FOUR_BITS = "weights reduced to 4 bits";

  /** Empty if the receipt has no ratio. */
  public static Optional<RatioReading> of(InferenceReceipt receipt, Optional<Manifest> model) {
    Optional<RatioLimits> limits = model.flatMap(RatioLimits::of);
    ReducedSetups reduced = model.map(ReducedSetups::of).orElse(ReducedSetups.NONE);
    return receipt
        .audit()
        .highestRatio()
        .map(ratio ->
            new RatioReading(
                ratio, limits, reduced, receipt.tier(), receipt.audit().isPassedByAll()));
  }

  /**
   * Whether the ratio is above the limit of the answer's tier, but within that of {@code reduced}.
   */
  public boolean isLessPrecise() {
    return limits
        .filter(known -> value() > known.of(tier) && value() <= known.reduced())
        .isPresent();
  }

  /** The cheaper engines that would have had a higher ratio. */
  public Optional<String> rulesOut() {
    if (!passed || limits.isEmpty()) {
      return Optional.empty();
    }
    RatioLimits known = limits.get();
    String controls = known.method().ruledOut().text();
    if (controls.isEmpty() && !known.method().checksPrecision()) {
      return Optional.empty();
    }
    String wrong = controls.isEmpty() ? FOUR_BITS : "the measured controls (" + controls + ")";
    boolean isMeasured = known.hasReducedTier() && !reduced.names().isEmpty();
    if (isMeasured && value() <= known.full() && ratio.tokens() >= TOKENS_FOR_8_BITS) {
      return Optional.of(wrong + ", and the measured set-ups (" + reduced.text() + ")");
    }
    // Named controls may lie near, and calibration compares them only over this many tokens.
    int tokensMin = controls.isEmpty() ? TOKENS_FOR_4_BITS : TOKENS_FOR_8_BITS;
    return Optional.of(wrong)
        .filter(_ -> value() <= known.reduced() && ratio.tokens() >= tokensMin);
  }

  /** The measurement, and what follows from it. */
  public String describe() {
    boolean isFp8 = limits.filter(known -> known.method().hasFp8Yardstick()).isPresent();
    String measured =
        "Over %d tokens, the answer's rounding error was %s times that of an oracle's own %s run."
            .formatted(ratio.tokens(), format(value()), isFp8 ? "FP8" : "16-bit");
    return measured
        + " "
        + limits
            .map(this::conclusion)
            .orElse("What that rules out depends on the limits in the model's listing.");
  }

  private String conclusion(RatioLimits known) {
    String limit =
        "The limit of its tier is "
            + format(known.of(tier))
            + "."
            + (known.method().checksPrecision() ? "" : " " + AuditMethod.UNCHECKED);
    if (passed) {
      return limit
          + " "
          + rulesOut()
              .map(RatioReading::ruledOut)
              .orElse("This measurement rules out no cheaper weights.");
    }
    if (isLessPrecise()) {
      return limit + " By this ratio, the answer is less precise than that tier promises.";
    }
    return value() > known.of(tier)
        ? limit
        : limit + " The ratio is only one of the audit's checks.";
  }

  private static String ruledOut(String engines) {
    return "By the calibration of the model's lister, that rules out "
        + engines
        + ". The ratio does not show which model chose the tokens; a separate, weaker check tests that.";
  }

  private double value() {
    return ratio.value().doubleValue();
  }

  /** A ratio or a limit with two decimals. */
  public static String format(double ratio) {
    return String.format(Locale.ROOT, "%.2f", ratio);
  }
}
