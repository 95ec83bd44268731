package network.assay.agent.execute;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StakeSharesTest {
  private static final long HOUR_S = 3_600;

  @Test
  void unknownWalletsNeverReachTheReserveHoweverTheyTopUp() {
    for (long lockedS : List.of(10L, HOUR_S, Long.MAX_VALUE)) {
      StakeShares shares = new StakeShares(32 * HOUR_S, 8 * HOUR_S, 1);
      assertThat(shares.offeredS()).isEqualTo(24 * HOUR_S);
      while (shares.admitsUnknown(shares.offeredS())) {
        shares =
            new StakeShares(
                shares.coveredS() - Math.min(lockedS, shares.offeredS()), 8 * HOUR_S, 1);
      }
      assertThat(shares.coveredS()).isBetween(8 * HOUR_S, 9 * HOUR_S);
      assertThat(shares.offeredS()).isEqualTo(8 * HOUR_S);
    }
  }

  @Test
  void eachSlotIsOfferedItsOwnShare() {
    assertThat(new StakeShares(32 * HOUR_S, 8 * HOUR_S, 4).offeredS()).isEqualTo(6 * HOUR_S);
  }
}
