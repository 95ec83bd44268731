package network.assay.coordinator.app.faucet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import network.assay.contracts.client.rpc.TxReceipt;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.problem.RefusedException;
import org.junit.jupiter.api.Test;

/** Whom the faucet gives how often. */
public class FaucetTest {
  private static final long HOUR_MS = 3_600_000;

  private final Set<String> sent = new TreeSet<>();
  private final AtomicLong clockMs = new AtomicLong(HOUR_MS * 500_000);

  private Optional<Faucet> on(long chainId) {
    return on(chainId, sent, clockMs::get);
  }

  /** One whose transactions are mined at once; the journal knows each id once. */
  public static Optional<Faucet> on(long chainId, Set<String> journal, LongSupplier clockMs) {
    return on(chainId, journal, clockMs, Optional.empty());
  }

  private static Optional<Faucet> on(
      long chainId, Set<String> journal, LongSupplier clockMs, Optional<GasOutlook> gas) {
    return Optional.of(
        new Faucet(
            chainId,
            100,
            (id, to, amount) -> TxIntent.call(id, to, "0x"),
            intent -> {
              journal.add(intent.id());
              return CompletableFuture.completedFuture(included(intent));
            },
            () -> gas,
            clockMs));
  }

  private static TxOutcome included(TxIntent intent) {
    String hash = "0x" + "ab".repeat(32);
    return new TxOutcome.Included(
        intent.id(), new TxReceipt(hash, true, 1, hash, 1, BigInteger.ONE, null, List.of()));
  }

  @Test
  void everyOtherChainGetsDollarsAndNoGas() {
    for (long chain : new long[] {0, 1, 10, 137, 1_337, 8_453, 42_161, 11_155_111, 313_370}) {
      Faucet faucet = on(chain).orElseThrow();
      assertThatThrownBy(() -> faucet.give(TestParties.address(1), true, "caller"))
          .hasMessageContaining("Only a development chain gives gas");
      assertThat(faucet.give(TestParties.address(1), false, "caller")).hasSize(1);
    }
    assertThat(sent).singleElement().asString().startsWith("faucet money");
  }

  /** Gas costs 1 wei here, and a call takes 1,000. */
  private Faucet withBalance(long wei) {
    var gas =
        new GasOutlook(
            TestParties.address(9),
            BigInteger.valueOf(wei),
            BigInteger.ZERO,
            BigInteger.ONE,
            1_000,
            BigInteger.ONE);
    return on(31_337, sent, clockMs::get, Optional.of(gas)).orElseThrow();
  }

  @Test
  void itLeavesGasForSales() {
    assertThatThrownBy(() -> withBalance(49_999).give(TestParties.address(1), false, "caller"))
        .hasMessageContaining("for sales");
    Faucet faucet = withBalance(Faucet.GAS_WEI.longValueExact());
    assertThatThrownBy(() -> faucet.give(TestParties.address(1), true, "caller"))
        .hasMessageContaining("for sales");
    assertThat(sent).isEmpty();
    assertThat(faucet.give(TestParties.address(1), false, "caller")).hasSize(1);
  }

  @Test
  void anAddressGetsItOnceAnHour() {
    Faucet faucet = on(31_337).orElseThrow();
    assertThat(faucet.give(TestParties.address(1), true, "caller")).hasSize(2);
    assertThat(faucet.give(TestParties.address(1), true, "caller")).hasSize(2);
    assertThat(sent).as("money and coins").hasSize(2);
    clockMs.addAndGet(HOUR_MS);
    assertThat(faucet.give(TestParties.address(1), true, "caller")).hasSize(2);
    assertThat(sent).hasSize(4);
  }

  @Test
  void aHundredAddressesEmptyItForAnHour() {
    Faucet faucet = on(31_337).orElseThrow();
    for (int i = 1; i <= 100; i++) {
      assertThat(faucet.give(TestParties.address(i), true, "caller")).hasSize(2);
    }
    assertThatThrownBy(() -> faucet.give(TestParties.address(101), true, "caller"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("100 addresses");
    assertThat(faucet.give(TestParties.address(7), true, "caller"))
        .as("who has it already")
        .hasSize(2);
    assertThat(sent).hasSize(200);
    clockMs.addAndGet(HOUR_MS);
    assertThat(faucet.give(TestParties.address(101), true, "caller")).hasSize(2);
  }

  @Test
  void oneCallerCannotEmptyAPublicChainsFaucet() {
    Faucet faucet = on(11_155_111).orElseThrow();
    for (int i = 1; i <= 10; i++) {
      assertThat(faucet.give(TestParties.address(i), false, "greedy")).hasSize(1);
    }
    assertThatThrownBy(() -> faucet.give(TestParties.address(11), false, "greedy"))
        .hasMessageContaining("10 for one caller");
    assertThat(faucet.give(TestParties.address(11), false, "newcomer")).hasSize(1);
  }
}
