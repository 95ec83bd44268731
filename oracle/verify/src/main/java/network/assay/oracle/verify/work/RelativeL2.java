package network.assay.oracle.verify.work;

/** Computes L2 distances between vectors. Sums use double precision and run in index order. */
public final class RelativeL2 {

  private RelativeL2() {}

  /**
   * Returns the relative distance ‖got − want‖₂ / ‖want‖₂.
   *
   * @return at least 0; NaN or infinite if a vector holds such a value or {@code want} is zero
   * @throws IllegalArgumentException if the lengths differ
   */
  public static double between(float[] got, float[] want) {
    double size = 0;
    for (float value : want) {
      size += (double) value * value;
    }
    return difference(got, want) / Math.sqrt(size);
  }

  /** Returns the absolute distance ‖got − want‖₂, for vectors that should have norm one. */
  public static double difference(float[] got, float[] want) {
    if (got.length != want.length) {
      throw new IllegalArgumentException(
          "expected " + want.length + " dimensions, got " + got.length);
    }
    double squares = 0;
    for (int d = 0; d < want.length; d++) {
      double delta = (double) got[d] - want[d];
      squares += delta * delta;
    }
    return Math.sqrt(squares);
  }
}
