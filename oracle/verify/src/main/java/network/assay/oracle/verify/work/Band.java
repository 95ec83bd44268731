package network.assay.oracle.verify.work;

import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleBiFunction;
import network.assay.oracle.verify.Finding;

/**
 * How far a machine's numbers may lie from a re-run in single precision; part of the policy.
 *
 * <p>An embedding is measured by relative L2 and accepted up to the band; a row ({@link MixedRows},
 * of length one) by the length of the difference, up to {@value #ROWS} bands. Above {@value
 * #MARGIN} bands either is rejected. Between: inconclusive, so that nobody is slashed for a new
 * processor's rounding. The distance is of signed numbers: a vector with its signs turned is 2
 * away.
 *
 * <p>docs/reference/built-in-workloads.md has the measurements that the numbers stand on.
 *
 * @param precision the profile, such as {@code fp32}
 * @param accepted largest relative L2 that is accepted
 */
public record Band(String precision, double accepted) {

  /** From where on a distance is a proof, in multiples of {@link #accepted}. */
  public static final double MARGIN = 4;

  /** Up to where a row is accepted, in multiples of {@link #accepted}. */
  public static final double ROWS = 2;

  /**
   * The band of a precision profile. There is none for int8: quantised sums differ between machines
   * by as much as a wrong answer does.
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
   * Judges an embedding, {@code got} from the provider, against {@code want} from the re-run.
   *
   * @param what names the vector in findings
   */
  public Finding judge(String what, float[] got, float[] want) {
    return judge(what, got, want, RelativeL2::between, accepted);
  }

  /** Judges a row in the same way. */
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
   * Judges a token that was said where the one with the largest logit belongs. A machine whose
   * logits lie within the band of the re-run's, by relative L2, can take another for the largest
   * only where that one's logit is smaller by at most √2 · band · ‖logits‖: both errors together
   * are no longer than that. So the distance is how much smaller it is, over √2 · ‖logits‖.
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
