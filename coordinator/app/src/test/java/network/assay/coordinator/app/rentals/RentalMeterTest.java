package network.assay.coordinator.app.rentals;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import org.junit.jupiter.api.Test;

class RentalMeterTest {
  private static boolean paysForTopUp(long amount, long perSecond, long leftS) {
    return RentalMeter.paysForTopUp(
        BigInteger.valueOf(amount), BigInteger.valueOf(perSecond), leftS, false);
  }

  @Test
  void onlyATopUpThatTheRentalIsAboutToSpendIsFree() {
    assertThat(paysForTopUp(360_000, 100, 900)).as("an hour at $0.36").isTrue();
    assertThat(paysForTopUp(360_000, 100, 4_500)).as("an early one").isFalse();
    assertThat(paysForTopUp(3_600, 1, 900)).as("an hour without fees").isFalse();
    assertThat(paysForTopUp(100_000, 10_000, 900)).as("ten seconds").isFalse();
  }

  @Test
  void aRentalThatFundsAheadGetsWholeHoursFreeWithinItsLead() {
    BigInteger price = BigInteger.valueOf(100);
    BigInteger hour = BigInteger.valueOf(360_000);

    assertThat(RentalMeter.paysForTopUp(hour, price, 7_200, true)).isTrue();
    assertThat(RentalMeter.paysForTopUp(hour, price, 10_800, true)).isFalse();
    assertThat(RentalMeter.paysForTopUp(hour.shiftRight(1), price, 7_200, true)).isFalse();
  }
}
