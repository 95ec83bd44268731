package network.assay.coordinator.client.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import network.assay.coordinator.client.ConsumerException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DollarsTest {
  @ParameterizedTest
  @ValueSource(strings = {"-1", "1,000", "1e9999", "1e999999999"})
  void negativeAmbiguousAndHugeAmountsAreRefused(String text) {
    assertThatThrownBy(() -> Dollars.toBaseUnits(text))
        .isInstanceOfSatisfying(
            ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("MALFORMED_AMOUNT"));
  }
}
