package network.assay.contracts.protocol.telemetry.score;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Map;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.Series;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SunlightTest {
  private static final DeviceClass SOLAR = DeviceClasses.builtIn("solar").orElseThrow();
  private static final long QUARTER_HOUR_MS = 900_000;

  /**
   * The example of NREL's Solar Position Algorithm (Reda and Andreas): a zenith angle of 50.11°.
   */
  @Test
  void agreesWithAPublishedPosition() {
    long timeMs = Instant.parse("2003-10-17T19:30:30Z").toEpochMilli();

    assertThat(Sunlight.heightDegrees(timeMs, 39.742476, -105.1786))
        .isCloseTo(90 - 50.11, within(0.05));
  }

  /** A simpler formula, without the equation of time. It is within 4° of the truth. */
  private static double roughHeight(Instant time, double latitude, double longitude) {
    ZonedDateTime utc = time.atZone(ZoneOffset.UTC);
    double declination =
        Math.toRadians(-23.44) * Math.cos(2 * Math.PI * (utc.getDayOfYear() + 10) / 365);
    double angle = Math.toRadians(15 * (utc.getHour() + utc.getMinute() / 60.0 - 12) + longitude);
    double north = Math.toRadians(latitude);
    return Math.toDegrees(
        Math.asin(
            Math.sin(north) * Math.sin(declination)
                + Math.cos(north) * Math.cos(declination) * Math.cos(angle)));
  }

  private static int flaggedInAYear(double latitude, double longitude, Duration clockError) {
    Series.Builder series = Series.builder(SOLAR);
    long startMs = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
    series
        .put(startMs, "latitude", BigDecimal.valueOf(latitude))
        .put(startMs, "longitude", BigDecimal.valueOf(longitude));
    for (long timeMs = startMs;
        timeMs < startMs + Duration.ofDays(365).toMillis();
        timeMs += QUARTER_HOUR_MS) {
      double height =
          roughHeight(Instant.ofEpochMilli(timeMs).plus(clockError), latitude, longitude);
      series.put(
          timeMs,
          "power",
          BigDecimal.valueOf(Math.max(0, 5_000 * Math.sin(Math.toRadians(height)))));
    }
    return TraceScore.of(SOLAR, Map.of("roof", series.build())).get("roof").deductions().stream()
        .filter(deduction -> deduction.rule().equals("sun"))
        .mapToInt(Deduction::readings)
        .sum();
  }

  @ParameterizedTest
  @CsvSource({
    "90, 0",
    "-90, 0",
    "78.2, 15.6",
    "-77.8, 166.7",
    "-16.8, 180",
    "-16.8, -180",
    "1.9, -157.4",
    "65.8, -169"
  })
  void anHonestYearIsNeverFlagged(double latitude, double longitude) {
    assertThat(flaggedInAYear(latitude, longitude, Duration.ZERO)).isZero();
  }

  @ParameterizedTest
  @CsvSource({"78.2, 15.6", "-16.8, 180", "-16.8, -180"})
  void aClockThatIsHalfADayWrongIsFlagged(double latitude, double longitude) {
    assertThat(flaggedInAYear(latitude, longitude, Duration.ofHours(12))).isGreaterThan(1_000);
  }
}
