package network.assay.testchain.bench.economics;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class EconomicsTest {
  @Test
  void atAHundredGpusEveryRoleCoversItsCostsAndAtOneOnlyTheProvider(@TempDir Path folder) {
    Prices prices = new Prices();
    var day =
        new DailyAccounts(
            prices, InferenceGas.measure(TestChain::startUnsaved, folder, 4, prices.sessions), 4);

    assertThat(day.gasShare(100)).isBetween(0.01, 0.02);
    assertThat(DailyAccounts.Role.values())
        .allMatch(role -> day.breakEven(role) > 0 && day.breakEven(role) <= 100)
        .filteredOn(role -> day.income(role, 1) > day.cost(role, 1))
        .containsExactly(DailyAccounts.Role.PROVIDERS);
    // Four servers at $2 a day are 5 % of $160. The rest is gas.
    assertThat(day.sealedBreakEven()).isBetween(160.0, 170.0);
    prices.gasGwei = 1;
    assertThat(day.breakEven(DailyAccounts.Role.PROVIDERS)).isZero();
  }
}
