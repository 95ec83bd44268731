package network.assay.oracle.verify.work;

/**
 * How far one vector is from another: ‖got − want‖₂ / ‖want‖₂, computed in double precision, first
 * dimension first.
 */
public final class RelativeL2 {

  private RelativeL2() {}

  /**
   * The relative distance of {@code got} from {@code want}.
   *
   * @return at least 0; not a number or infinite where either vector holds such a number, or {@code
   *     want} is zero
   * @throws IllegalArgumentException if the lengths differ
   */
  public static double between(float[] got, float[] want) {
    double size = 0;
    for (float value : want) {
      size += (double) value * value;
    }
    return difference(got, want) / Math.sqrt(size);
  }

  /** ‖got − want‖₂ alone, for vectors whose length should be one. */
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
