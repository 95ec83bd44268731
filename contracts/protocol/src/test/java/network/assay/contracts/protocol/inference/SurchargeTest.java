package network.assay.contracts.protocol.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SurchargeTest {
  private static final Surcharge FORTY = new Surcharge(40);

  @ParameterizedTest
  @CsvSource({
    "5, 0, 39", // 40 % of the discounted amount, rounded down
    "5, 1, 2039", // and twice the full price for a requested audit
    "5, 2, 0", // sealed
    "4, 0, 0"
  })
  void theFeeFollowsFromTheRequestsFlags(int version, int flags, long fee) {
    int all = new InferenceRules(version, InferenceTier.FULL).flags() | flags;
    var request = new InferenceRequest(Bytes32.ZERO, Bytes32.ZERO, BigInteger.TEN, all, 0);

    assertThat(request.auditFee(2, FORTY, BigInteger.valueOf(1_000), BigInteger.valueOf(99)))
        .isEqualTo(fee);
  }

  @Test
  void aTotalPriceIsRoundedUpAndNeverOverflows() {
    assertThat(FORTY.addedTo(new TokenPrices(101, Long.MAX_VALUE)))
        .isEqualTo(new TokenPrices(142, Long.MAX_VALUE));
    assertThat(Surcharge.NONE.addedTo(101)).isEqualTo(101);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 101})
  void itIsBounded(int percent) {
    assertThatThrownBy(() -> new Surcharge(percent)).hasMessageContaining("0 to 100 percent");
  }
}
