package network.assay.contracts.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DollarTextTest {
  @ParameterizedTest
  @CsvSource({
    "5, 5000000",
    "$5, 5000000",
    "+5, 5000000",
    "5., 5000000",
    "' 5 ', 5000000",
    ".5, 500000",
    "0, 0",
    "0.000001, 1",
    "0.50000000, 500000",
    "1.000, 1000000",
    "1e3, 1000000000",
    "1.0E-4, 100",
    "'1,50', 1500000",
    "'0,125', 125000",
    "'1,0005', 1000500"
  })
  void amountsAreExact(String text, long baseUnits) {
    assertThat(dollars(text)).isEqualTo(baseUnits);
  }

  @ParameterizedTest
  @CsvSource({"5, 5", "$5, 5000000", "5.0, 5000000"})
  void onlyBareNumbersCanBeBaseUnits(String text, long baseUnits) {
    assertThat(DollarText.parse(text, DollarText.Bare.BASE_UNITS)).isEqualTo(baseUnits);
  }

  @ParameterizedTest
  @CsvSource({"'1,000', 1000, 1.00", "'$250,500', 250500, 250.50"})
  void anAmbiguousCommaIsRefusedWithBothSpellings(String text, String large, String small) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> dollars(text))
        .withMessageContaining("is ambiguous. Write %s, or %s if", large, small);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "$",
        ".",
        ",",
        "five",
        "-1",
        "$$1",
        "0.0000001",
        "1,000,000",
        "1,000.50",
        "+1,000",
        "1 000",
        "1e99999999",
        "1e999999999",
        "1e-999999999",
        "1e2147483648"
      })
  void malformedAmountsAreRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> dollars(text))
        .withMessageContaining("such as 0.50");
  }

  @ParameterizedTest
  @CsvSource({"1e3, DECIMAL_COMMA", "'1,5', SCIENTIFIC"})
  void aNotationMustBeAllowed(String text, DollarText.Notation other) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DollarText.parse(text, DollarText.Bare.DOLLARS, other));
  }

  @Test
  void theCallerBoundsTheDigits() {
    assertThat(DollarText.parse("99.999999", DollarText.Bare.DOLLARS, 2)).isEqualTo(99_999_999);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DollarText.parse("100", DollarText.Bare.DOLLARS, 2))
        .withMessageContaining("at most 2 digits");
  }

  @Test
  void theMessageQuotesAShortPrintableExcerpt() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> dollars("\033" + "9".repeat(1_000_000)))
        .withMessageEndingWith("\"?" + "9".repeat(39) + "\".");
  }

  private static BigInteger dollars(String text) {
    return DollarText.parse(text, DollarText.Bare.DOLLARS, DollarText.Notation.values());
  }
}
