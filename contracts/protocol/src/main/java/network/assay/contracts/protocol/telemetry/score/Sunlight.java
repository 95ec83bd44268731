package network.assay.contracts.protocol.telemetry.score;

/**
 * The sun's height, by the low-precision formulas of the Astronomical Almanac. StrictMath gives all
 * oracles the same result.
 */
final class Sunlight {
  /** The end of civil twilight, at least twenty minutes after sunset. */
  private static final double DARK_BELOW_DEGREES = -6;

  /** Noon on 1 January 2000, in UTC. */
  private static final long J2000_MS = 946_728_000_000L;

  private static final double DAY_MS = 86_400_000;

  private Sunlight() {}

  /** False if a coordinate is NaN. */
  static boolean isDark(long timeMs, double latitude, double longitude) {
    return heightDegrees(timeMs, latitude, longitude) < DARK_BELOW_DEGREES;
  }

  static double heightDegrees(long timeMs, double latitude, double longitude) {
    double days = (timeMs - J2000_MS) / DAY_MS;
    double anomaly = 357.529 + 0.98560028 * days;
    double ecliptic = 280.459 + 0.98564736 * days + 1.915 * sin(anomaly) + 0.020 * sin(2 * anomaly);
    double obliquity = 23.439 - 0.00000036 * days;
    double ascension =
        StrictMath.toDegrees(StrictMath.atan2(cos(obliquity) * sin(ecliptic), cos(ecliptic)));
    double declination = asin(sin(obliquity) * sin(ecliptic));
    double hourAngle = 280.46061837 + 360.98564736629 * days + longitude - ascension;
    return asin(
        sin(latitude) * sin(declination) + cos(latitude) * cos(declination) * cos(hourAngle));
  }

  private static double sin(double degrees) {
    return StrictMath.sin(StrictMath.toRadians(degrees));
  }

  private static double cos(double degrees) {
    return StrictMath.cos(StrictMath.toRadians(degrees));
  }

  /** Rounding can take a sine just beyond 1. */
  private static double asin(double sine) {
    return StrictMath.toDegrees(StrictMath.asin(Math.clamp(sine, -1, 1)));
  }
}
