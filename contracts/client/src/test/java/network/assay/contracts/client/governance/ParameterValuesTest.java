package network.assay.contracts.client.governance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParameterValuesTest {
  @ParameterizedTest
  @CsvSource({
    "oracleBps=7000, 70%",
    "funds.oracleBps=12.50%, 12.5%",
    "timelockDelayS=36h, 1d12h",
    "timelockDelayS=1.5h, 1h30m",
    "timelockDelayS=10min, 10m",
    "unbondingDelayS=3661, 1h1m1s",
    "keeper=none, none",
    "keeper=0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed, 0x5aaeb6053f3e94c9b9a09f33669435e7ef1beaed"
  })
  void valuesAreReadWithTheirUnits(String assignment, String value) {
    assertThat(ParameterValues.parse(List.of(assignment)).values()).containsExactly(value);
  }

  @ParameterizedTest
  @CsvSource({
    "oracleBps, NAME=VALUE",
    "oracleBps=101%, from 0% to 100%",
    "oracleBps=0.7, from 0% to 100%",
    "timelockDelayS=0, from 1s to 365d",
    "timelockDelayS=604800d, a duration of at most",
    "timelockDelayS=1d1d, each unit once",
    "timelockDelayS=1m1d, the largest first",
    "timelockDelayS=400d, from 1s to 365d",
    "unbondingDelayS=-1, a duration such as",
    "unbondingDelayS=, a duration such as",
    "proposers=none, 1 to 31 addresses",
    "publisher=0x0000000000000000000000000000000000000000, non-zero",
    "keeper=0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAee, wrong checksum",
    "feeBps=1%, fixed at deployment"
  })
  void badValuesAreRefusedWithTheReason(String assignment, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ParameterValues.parse(List.of(assignment)))
        .withMessageContaining(reason);
  }

  @Test
  void dollarsAreExact() {
    assertThat(Units.baseUnits("$12.000001")).isEqualTo(12_000_001);
    assertThat(Units.dollars(Units.baseUnits("1200"))).isEqualTo("$1200.00");
    assertThat(Units.dollars(Units.baseUnits("0.8").negate())).isEqualTo("-$0.80");
    assertThatIllegalArgumentException().isThrownBy(() -> Units.baseUnits("0.0000001"));
  }
}
