package network.assay.oracle.inference.workload;

import java.util.Optional;
import network.assay.oracle.verify.Finding;

/**
 * An audit's finding, with what it measured.
 *
 * @param ratio present if a reference server evaluated the answer
 */
public record Assessment(Finding finding, Optional<Ratio> ratio) {
  /**
   * The reason of a rejection that only refunds: the answer is too far from the model for the tier
   * {@code full}, but near enough for {@code reduced}.
   */
  public static final String LESS_PRECISE = "LESS_PRECISE";

  /**
   * The answer's distance from the oracle's 32-bit pass, over that of the oracle's own BF16 pass.
   *
   * @param tokens how many positions were compared
   */
  public record Ratio(double value, int tokens) {}

  public static Assessment of(Finding finding) {
    return new Assessment(finding, Optional.empty());
  }

  public static boolean isLessPrecise(Finding finding) {
    return finding instanceof Finding.Rejected why && why.reason().equals(LESS_PRECISE);
  }
}
