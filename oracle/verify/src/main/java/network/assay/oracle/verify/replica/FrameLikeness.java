package network.assay.oracle.verify.replica;

import java.util.Arrays;
import java.util.function.BiPredicate;

/**
 * Compares two images by structural similarity, or SSIM (Z. Wang et al., "Image quality
 * assessment", 2004), in 8 × 8 windows with a stride of 4 pixels. Honest renders on different GPUs
 * differ in noise but not in content.
 *
 * @param meanMin the minimum mean SSIM of all windows, in thousandths; detects noise and blur
 * @param worstMin the minimum mean SSIM of the worst 1 % of windows; detects local omissions
 */
public record FrameLikeness(int meanMin, int worstMin) implements BiPredicate<Frame, Frame> {
  private static final int WINDOW = 8;
  private static final int STEP = 4;
  private static final double C1 = 0.01 * 255 * 0.01 * 255;
  private static final double C2 = 0.03 * 255 * 0.03 * 255;

  public FrameLikeness {
    if (meanMin < 0 || meanMin > 1_000 || worstMin < 0 || worstMin > 1_000) {
      throw new IllegalArgumentException(
          "expected thousandths, got " + meanMin + " and " + worstMin);
    }
  }

  /** The mean SSIM of all windows and of the worst 1 %. Both are 1 for identical images. */
  public record Similarity(double mean, double worst) {}

  @Override
  public boolean test(Frame one, Frame other) {
    boolean isTooSmall = one.width() < WINDOW || one.height() < WINDOW;
    if (isTooSmall || one.width() != other.width() || one.height() != other.height()) {
      return false;
    }
    Similarity got = similarity(one, other);
    return got.mean() * 1_000 >= meanMin && got.worst() * 1_000 >= worstMin;
  }

  /** Compares two images of the same size, which must be at least 8 × 8 pixels. */
  public static Similarity similarity(Frame one, Frame other) {
    int across = (one.width() - WINDOW) / STEP + 1;
    int down = (one.height() - WINDOW) / STEP + 1;
    if (one.width() < WINDOW || one.height() < WINDOW) {
      throw new IllegalArgumentException("expected at least 8 × 8 pixels");
    }
    double[] each = new double[across * down];
    double sum = 0;
    for (int i = 0; i < each.length; i++) {
      each[i] = window(one, other, i % across * STEP, i / across * STEP);
      sum += each[i];
    }
    Arrays.sort(each);
    int few = Math.max(1, each.length / 100);
    double worst = 0;
    for (int i = 0; i < few; i++) {
      worst += each[i];
    }
    return new Similarity(sum / each.length, worst / few);
  }

  private static double window(Frame one, Frame other, int left, int top) {
    double a = 0;
    double b = 0;
    double aa = 0;
    double bb = 0;
    double ab = 0;
    for (int y = top; y < top + WINDOW; y++) {
      for (int x = left; x < left + WINDOW; x++) {
        double p = one.luma()[y * one.width() + x];
        double q = other.luma()[y * one.width() + x];
        a += p;
        b += q;
        aa += p * p;
        bb += q * q;
        ab += p * q;
      }
    }
    int n = WINDOW * WINDOW;
    double ma = a / n;
    double mb = b / n;
    double covariance = ab / n - ma * mb;
    double variances = aa / n - ma * ma + bb / n - mb * mb;
    return (2 * ma * mb + C1)
        * (2 * covariance + C2)
        / ((ma * ma + mb * mb + C1) * (variances + C2));
  }
}
