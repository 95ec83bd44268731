package network.assay.coordinator.app.web.explorer;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import network.assay.contracts.protocol.inference.TokenPrices;
import org.junit.jupiter.api.Test;

class TokenBillTest {
  private static String cached(long inputPrice, long amount) {
    TokenPrices prices = new TokenPrices(inputPrice, 400_000);
    return TokenBill.cachedRange(
        300, BigInteger.valueOf(amount), count -> prices.amount(300, 5, count, inputPrice / 10));
  }

  @Test
  void theCachedTokensAreAsExactAsTheRoundedChargeAllows() {
    assertThat(cached(100_000, 8)).isEqualTo("267 to 277");
    assertThat(cached(100_000, 32)).isEqualTo("0 to 11");
    assertThat(cached(10_000_000, 554)).isEqualTo("272");
    assertThat(cached(10_000_000, 555)).isEqualTo("unknown");
  }
}
