package network.assay.testchain.acceptance.guides;

import static java.math.BigInteger.ZERO;
import static network.assay.testchain.acceptance.guides.Terminal.polling;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.OracleStakeAbi;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.testing.VaultLedger;
import network.assay.contracts.protocol.Address;
import network.assay.testchain.acceptance.guides.Sales.Buyer;

/** Finds every minted dollar of a team's network in the chain's logs. */
record Books(Sales sales) {
  /** Amounts are in token base units. */
  static final BigInteger STAKE = BigInteger.valueOf(1_000_000_000);

  static final BigInteger INVITATION = BigInteger.valueOf(50_000_000);

  private static final BigInteger BUYERS_DOLLARS = BigInteger.valueOf(100_000_000);
  private static final BigInteger CENT = BigInteger.valueOf(10_000);
  private static final String MARKET = "InferenceMarket";

  private static final List<String> KEY_FILES =
      List.of(
          "team.key",
          "buyer.key",
          "guest.key",
          "operator.key",
          "assay-network/operator.key",
          "assay-network/provider/provider.key",
          "assay-network/coordinator/data/coordinator.key");

  void check() throws Exception {
    sales.stopProxy(Buyer.TEAM, "TERM");
    sales.waitFor(Duration.ofDays(2));
    polling("the refund of every session")
        .untilAsserted(() ->
            assertThat(sales.events(MARKET, InferenceMarketAbi.SessionClosed.TYPE))
                .hasSameSizeAs(sales.events(MARKET, InferenceMarketAbi.SessionOpened.TYPE)));

    // The replay itself checks that the vault balances after every transaction.
    VaultLedger logs = VaultLedger.read(sales.contracts());
    assertNothingIsMissing(logs);
    assertBuyersPaidTheirReceipts(logs);
    assertThat(sales.unreleased()).as("windows that are not paid").isZero();
    assertThat(logs.held(place(MARKET))).as("left in the market").isLessThan(CENT);
    assertThat(logs.held(place("OracleStake")).subtract(STAKE.multiply(BigInteger.valueOf(4))))
        .as("held beyond the four seats' stakes")
        .isBetween(ZERO, CENT);
    assertThat(sales.events(MARKET, InferenceMarketAbi.ResponseFailed.TYPE)).isEmpty();
    assertThat(sales.events("StakeManager", StakeManagerAbi.StakeSlashed.TYPE)).isEmpty();
    assertThat(sales.events("OracleStake", OracleStakeAbi.OraclePenalised.TYPE)).isEmpty();
    assertThat(sales.events("OracleStake", OracleStakeAbi.OraclePunished.TYPE)).isEmpty();
  }

  /** The known wallets and the contracts have all that was minted, so nobody else has any. */
  private void assertNothingIsMissing(VaultLedger logs) {
    MoneyCalls money = sales.contracts().money();
    Map<String, BigInteger> places = new LinkedHashMap<>();
    for (String file : KEY_FILES) {
      Address wallet = sales.machine().account(file);
      places.put(file, logs.funds(wallet));
      assertThat(money.tokenBalance(wallet).add(money.credit(wallet)))
          .as("the funds of %s", file)
          .isEqualTo(logs.funds(wallet));
    }
    for (var contract : sales.contracts().deployment().contracts().entrySet()) {
      Address at = contract.getValue().address();
      places.put(contract.getKey(), logs.held(at).add(money.credit(at)));
    }
    places.put("burned", money.burned());
    places.values().removeIf(amount -> amount.signum() == 0);
    System.out.println("  In base units: " + places);
    assertThat(places.values().stream().reduce(ZERO, BigInteger::add))
        .as("the sum of %s", places)
        .isEqualTo(logs.funds(Address.ZERO).negate());
  }

  /** Only a window that governance has refunded is not paid for. */
  private void assertBuyersPaidTheirReceipts(VaultLedger logs) throws Exception {
    BigInteger refunded =
        sales.events(MARKET, InferenceMarketAbi.ChargeRefunded.TYPE).stream()
            .map(InferenceMarketAbi.ChargeRefunded::amount)
            .reduce(ZERO, BigInteger::add);
    assertThat(logs.funds(sales.machine().account(Buyer.TEAM.keyFile())))
        .as("the buyer's funds")
        .isEqualTo(BUYERS_DOLLARS.subtract(sales.billed(Buyer.TEAM)).add(refunded));
    assertThat(logs.funds(sales.machine().account(Buyer.GUEST.keyFile())))
        .as("the funds of the guest, who had two invitations")
        .isEqualTo(INVITATION.multiply(BigInteger.TWO).subtract(sales.billed(Buyer.GUEST)));
  }

  private Address place(String contract) {
    return sales.contracts().deployment().place(contract);
  }
}
