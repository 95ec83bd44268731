package network.assay.contracts.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {
  @ParameterizedTest
  @CsvSource({"0s, 0", "90 s, 90", "1.5h, 5400", "1d12h, 129600", "1h 5min, 3900", "0.0001s, 1"})
  void secondsAreRoundedUp(String text, long seconds) {
    assertThat(DurationText.seconds(text, DurationText.Bare.REFUSED)).hasValue(seconds);
  }

  @ParameterizedTest
  @CsvSource({"500ms, 500", "1m30s, 90000", "1.4ms, 1", "1.5ms, 2"})
  void millisecondsAreRoundedToTheNearest(String text, long millis) {
    assertThat(DurationText.millis(text, DurationText.Bare.REFUSED)).hasValue(millis);
  }

  @Test
  void theCallerDecidesAboutABareNumber() {
    assertThat(DurationText.seconds("90", DurationText.Bare.SECONDS)).hasValue(90);
    assertThat(DurationText.seconds("90", DurationText.Bare.REFUSED)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "h",
        "-1h",
        "1h30",
        "1,000s",
        "1w",
        "500ms",
        "1e999999999s",
        "999999999999999d"
      })
  void malformedDurationsAreRefused(String text) {
    assertThat(DurationText.seconds(text, DurationText.Bare.SECONDS)).isEmpty();
  }

  @Test
  void theLengthIsBounded() {
    assertThat(DurationText.seconds("1s".repeat(100_000), DurationText.Bare.SECONDS)).isEmpty();
  }
}
