package network.assay.oracle.verify.work;

import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleBiFunction;
import network.assay.oracle.verify.Finding;

/**
 * The tolerance (band) for differences between a provider's values and an oracle's fp32 re-run.
 *
 * <p>An embedding is accepted if its relative L2 distance is at most the tolerance. A row of {@link
 * MixedRows} is accepted if its absolute L2 distance is at most {@value #ROWS} times the tolerance.
 * Both are rejected above {@value #MARGIN} times the tolerance. Distances in between are
 * inconclusive, so that no provider is slashed for a new processor's rounding.
 *
 * <p>docs/reference/built-in-workloads.md has the measurements behind these numbers.
 *
 * @param precision the model's number format, such as {@code fp32}
 * @param accepted the tolerance, as a relative L2 distance
 */
public record Band(String precision, double accepted) {

  /** The distance above which a result is rejected, in multiples of {@link #accepted}. */
  public static final double MARGIN = 4;

  /** The largest accepted distance for {@link MixedRows}, in multiples of {@link #accepted}. */
  public static final double ROWS = 2;

  /**
   * Returns the tolerance for a number format, or empty if the format is unsupported. For example,
   * int8 is unsupported because honest int8 results differ between machines as much as wrong ones.
   */
  public static Optional<Band> of(String precision) {
    return switch (precision) {
      case "fp32" -> Optional.of(new Band(precision, 1e-5));
      case "tf32", "fp16" -> Optional.of(new Band(precision, 2e-3));
      case "bf16" -> Optional.of(new Band(precision, 1.5e-2));
      default -> Optional.empty();
    };
  }

  /**
   * Compares the provider's embedding, {@code got}, with the re-run's, {@code want}.
   *
   * @param what the vector's name for messages
   */
  public Finding judge(String what, float[] got, float[] want) {
    return judge(what, got, want, RelativeL2::between, accepted);
  }

  /** Compares a provider's row with the re-run's, by the L2 norm of their difference. */
  public Finding judgeRow(String what, float[] got, float[] want) {
    return judge(what, got, want, RelativeL2::difference, ROWS * accepted);
  }

  private Finding judge(
      String what,
      float[] got,
      float[] want,
      ToDoubleBiFunction<float[], float[]> measure,
      double limit) {
    if (got.length != want.length) {
      return Finding.rejected("DIMENSIONS", got.length, want.length + " in " + what);
    }
    for (int d = 0; d < got.length; d++) {
      if (!Float.isFinite(got[d])) {
        return Finding.rejected(
            "NOT_FINITE", got[d], "a finite number at dimension " + d + " of " + what);
      }
    }
    double distance = measure.applyAsDouble(got, want);
    if (Double.isNaN(distance) || Double.isInfinite(distance)) {
      return Finding.inconclusive("a re-run of " + what + " that is finite and not zero");
    }
    return judge(what, distance, limit);
  }

  /**
   * Checks that the provider's token is the re-run's most likely token, within the tolerance.
   *
   * <p>Rounding within the tolerance can put the token's logit at most √2 · tolerance · ‖logits‖
   * below the largest logit. The gap is therefore divided by √2 · ‖logits‖ before the comparison.
   */
  public Finding judgeToken(String what, ModelRunner.Choice choice) {
    double distance = (choice.largest() - choice.said()) / (Math.sqrt(2) * choice.length());
    return Double.isFinite(distance)
        ? judge(what, distance, accepted)
        : Finding.inconclusive("a re-run of " + what + " that is finite and not zero");
  }

  private Finding judge(String what, double distance, double limit) {
    if (distance <= limit) {
      return Finding.accepted("%s within %s of the re-run".formatted(what, text(distance)));
    }
    if (distance > MARGIN * accepted) {
      return Finding.rejected(
          "OUT_OF_BAND",
          "distance " + text(distance) + " in " + what,
          "at most " + text(limit) + " for " + precision);
    }
    return Finding.inconclusive(
        "a clear distance of %s: %s is between %s and %s"
            .formatted(what, text(distance), text(limit), text(MARGIN * accepted)));
  }

  private static String text(double value) {
    return String.format(Locale.ROOT, "%.2e", value);
  }
}
