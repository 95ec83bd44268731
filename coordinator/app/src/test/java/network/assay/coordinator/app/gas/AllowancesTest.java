package network.assay.coordinator.app.gas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A coordinator with the gas that network init gives it, under Osaka's rules. */
@Tag("integration")
class AllowancesTest {
  private static final long BALANCE = 132_000_000;
  private static final long PURCHASE = 495_000;
  private static final long CLOSING = 165_000;
  private static final Address BUYER = wallet(-1);

  private final Database database = TestDatabase.empty();
  private final Map<Address, BigInteger> purchases = new HashMap<>();
  private long balance = BALANCE;
  private final Allowances allowances = with(Optional.of(new AllowanceConfig(15, 20_000)));

  private Allowances with(Optional<AllowanceConfig> config) {
    return new Allowances(
        database,
        () -> new GasPrices(20_000, 21_000, balance),
        config,
        2,
        (_, wallet) -> purchases.getOrDefault(wallet, BigInteger.ZERO));
  }

  private static Address wallet(int number) {
    return Address.of(session(number).toArray(), 12);
  }

  private static Bytes32 session(int number) {
    return Keccak.hashUtf8("session " + number);
  }

  private static String key(String action, int session) {
    return key(action, session, 1);
  }

  private static String key(String action, int session, int attempt) {
    return "inference/%s/%s/%d".formatted(action, session(session).hex(), attempt);
  }

  private boolean opens(Address wallet, int session) {
    try {
      allowances.reserve(wallet, Relay.PURCHASE, session(session).hex());
      return true;
    } catch (RefusedException e) {
      assertThat(e.reason()).isEqualTo("RELAY_BUDGET_USED");
      return false;
    }
  }

  /** Returns how many of the new wallets got a session. */
  private int flood() {
    return (int) IntStream.range(0, 100).filter(i -> opens(wallet(i), i)).count();
  }

  private long ownGas() {
    return database.transaction(tx -> new GasRows(tx).ownGas(BUYER));
  }

  private void earn(long gas) {
    database.run(tx -> new GasRows(tx).setEarned(BUYER, gas));
  }

  private void pass(String interval) {
    database
        .jdbc()
        .sql("UPDATE gas_charges SET charged_at = charged_at - ?::interval")
        .param(interval)
        .update();
    database.run(tx -> new GasRows(tx).returnUnused());
  }

  /** Returns the gas that was allowed. */
  private long sign(String key, long gas) {
    return allowances.allows(key, gas) ? gas : 0;
  }

  @Test
  void newWalletsCannotUseTheGasThatAWalletHasEarned() {
    assertThat(flood()).isEqualTo(40);
    assertThat(opens(BUYER, 200)).isFalse();

    purchases.put(BUYER, BigInteger.valueOf(2_000_000));

    assertThat(opens(BUYER, 200)).isTrue();
    assertThat(opens(BUYER, 200)).as("the same session again").isTrue();
    assertThat(opens(BUYER, 201)).isTrue();
    assertThat(opens(BUYER, 202)).as("purchases count once").isFalse();
    assertThat(ownGas()).isEqualTo(1_000_000 - 2 * PURCHASE);
  }

  @Test
  void aHostedKeyUsesTheGasOfItsWallet() {
    var _ = flood();
    earn(PURCHASE);
    Address account = wallet(500);
    database
        .jdbc()
        .sql(
            "INSERT INTO api_keys (account, wallet, number, name, period, models, reduced) VALUES (?, ?, 0, '', 'DAY', '{}', false)")
        .params(account.toArray(), BUYER.toArray())
        .update();

    assertThat(opens(account, 200)).isTrue();

    assertThat(ownGas()).isZero();
  }

  @Test
  void oneWalletLeavesHalfOfTheBudgetToOthers() {
    assertThat(IntStream.range(200, 300).filter(i -> opens(BUYER, i)).count()).isEqualTo(20);

    assertThat(flood()).isEqualTo(20);
  }

  @Test
  void theBudgetReturnsAfterADay() {
    var _ = flood();
    pass("25 hours");

    assertThat(opens(BUYER, 200)).isTrue();
  }

  @Test
  void aMonthOfFloodsLeavesAQuarterOfTheGas() {
    for (int session = 0, day = 0; day < 30; day++) {
      long spent = 0;
      for (; opens(wallet(session), session); session++) {
        spent += sign(key("open", session), PURCHASE);
      }
      balance -= spent;
      pass("25 hours");
    }

    assertThat(balance).isBetween(BALANCE / 4, BALANCE / 3);
  }

  @Test
  void newWalletsLeaveWhatOpenSessionsHold() {
    earn(BALANCE);
    assertThat(IntStream.range(200, 300).allMatch(i -> opens(BUYER, i))).isTrue();

    assertThat(flood()).isZero();
  }

  @Test
  void aSessionClosesAlthoughTheBudgetIsEmpty() {
    assertThat(opens(BUYER, 200) && allowances.allows(key("open", 200), 191_000)).isTrue();
    pass("20 hours");
    balance = 0;

    assertThat(allowances.allows(key("settle", 200), 118_000)).isTrue();
    assertThat(allowances.allows(key("close", 200), 400_000)).isTrue();
  }

  @Test
  void failingClosingsGetNoMoreThanTheirReservations() {
    int sessions = flood();
    long signed = 0;
    for (int i = 0; i < sessions; i++) {
      signed += sign(key("open", i), 191_000);
      for (int attempt = 1; attempt <= 8; attempt++) {
        signed += sign(key("end", i, attempt), 155_000) + sign(key("settle", i, attempt), 155_000);
      }
    }

    assertThat(signed).isBetween(BALANCE / 10, sessions * PURCHASE);
  }

  @Test
  void expensiveSignersGetNoMoreThanTheirReservations() {
    int sessions = flood();
    long signed = 0;
    for (int i = 0; i < sessions; i++) {
      for (String action : new String[] {"open", "end", "settle"}) {
        long gas = 1_400_000;
        while (!allowances.allows(key(action, i), gas)) {
          gas = gas * 3 / 4;
        }
        signed += gas;
      }
    }

    assertThat(signed).isBetween(BALANCE / 10, sessions * PURCHASE);
  }

  @Test
  void withoutAReservationOnlyRefundsAndTheCoordinatorsOwnWorkAreFree() {
    var _ = flood();
    allowances.reserve(BUYER, Relay.FUNDED, session(200).hex());

    assertThat(allowances.allows(key("settle", 200), 118_000)).isFalse();
    assertThat(allowances.allows(key("close", 200), 80_000)).isTrue();
    assertThat(new String[] {"retry/7/1", "join/7/2", "deliver/7/1", "top-up/7/1", "new-kind/7"})
        .noneMatch(key -> allowances.allows(key, 100_000));
    assertThat(new String[] {"expire/7/1", "slash/7/1", "faucet money 7", "invitation 7"})
        .allMatch(key -> allowances.allows(key, 100_000));
  }

  @Test
  void aWalletPaysForItsOwnExpensiveCodeOnce() {
    earn(1_000_000);
    assertThat(opens(BUYER, 200)).isTrue();

    assertThat(allowances.allows(key("open", 200), 700_000)).isTrue();
    assertThat(allowances.allows(key("open", 200), 700_000)).isTrue();

    assertThat(ownGas()).isEqualTo(300_000);
  }

  @Test
  void onlyAnUnsignedReservationIsReleased() {
    earn(1_000_000);
    assertThat(opens(BUYER, 200) && opens(BUYER, 201)).isTrue();
    assertThat(allowances.allows(key("open", 201), 191_000)).isTrue();

    allowances.release(session(200).hex());
    allowances.release(session(201).hex());

    assertThat(ownGas()).isEqualTo(1_000_000 - PURCHASE);
  }

  @Test
  void whatAnOpeningDidNotNeedReturnsToItsSource() {
    earn(PURCHASE);
    allowances.reserve(BUYER, Relay.PURCHASE, "7");
    allowances.debitBatched("open/7/1");
    IntStream.range(0, flood()).forEach(i -> sign(key("open", i), 191_000));

    pass("11 minutes");
    pass("11 minutes");

    assertThat(ownGas()).isEqualTo(PURCHASE - CLOSING / 2 - CLOSING);
    assertThat(opens(wallet(500), 500)).isTrue();
  }

  @Test
  @Timeout(60)
  void countingPurchasesAndOwnGasNeedNoLockOnTheBudgets() {
    purchases.put(BUYER, BigInteger.valueOf(2_000_000));

    database.run(tx -> {
      new GasRows(tx).lockBudgets();
      var other =
          CompletableFuture.supplyAsync(() ->
              opens(BUYER, 200)
                  && allowances.allows(key("open", 200), 600_000)
                  && allowances.allows("slash/1/1", 100_000));
      assertThat(other.join()).isTrue();
    });
  }

  @Test
  void withoutTheSettingOnlyTheReleasedLimitsApply() {
    Allowances released = with(Optional.empty());
    purchases.put(BUYER, BigInteger.TEN.pow(9));
    for (int i = 0; i < 100; i++) {
      released.reserve(BUYER, Relay.PURCHASE, session(i).hex());
    }
    for (int i = 0; i < Allowances.DEPLOYMENTS_PER_HOUR; i++) {
      released.reserve(BUYER, Relay.DEPLOYMENT, "wallet/" + i);
    }
    released.reserve(BUYER, Relay.WITHDRAWAL, "withdrawal/1");
    released.reserve(BUYER, Relay.WITHDRAWAL, "withdrawal/2");

    assertThatThrownBy(() -> released.reserve(BUYER, Relay.WITHDRAWAL, "withdrawal/3"))
        .hasMessageContaining("budget of 2 withdrawals");
    assertThatThrownBy(() -> released.reserve(BUYER, Relay.DEPLOYMENT, "wallet/last"))
        .hasMessageContaining("budget of 60 deployments");
  }
}
