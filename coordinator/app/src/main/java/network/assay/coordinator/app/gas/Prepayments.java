package network.assay.coordinator.app.gas;

import static network.assay.coordinator.app.chain.ContractsChain.ask;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.wallet.GasPrepayment.Terms;
import network.assay.contracts.service.wallet.RelayClient.Progress;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;

/**
 * Sells gas for a signed transfer to the coordinator. Only its payee can submit such a transfer, so
 * nobody can deliver the dollars in a way that earns the wallet no gas.
 *
 * <p>The transfer may fail, so its gas comes from a daily budget of its own until it has succeeded.
 * Test dollars repay nothing, so all the gas that they buy stays in that budget.
 */
public record Prepayments(Allowances allowances, TokenRelay relay) {
  /** The budget's share of the coordinator's gas. */
  private static final int BUDGET_PERCENT = 15;

  /** A suggested prepayment covers so many reservations. The smallest covers one. */
  private static final int SUGGESTED_PURCHASES = 4;

  /** Anyone can ask for this, so it writes and locks nothing. */
  public Terms terms(Address wallet) {
    AllowanceConfig rates = rates();
    GasPrices prices = ask(allowances.prices());
    long nowS = relay.chain().nowS();
    BigInteger balance = relay.chain().tokenBalance(wallet);
    long purchase = prices.of(Relay.PURCHASE);
    return allowances
        .database()
        .transaction(tx -> {
          GasRows rows = new GasRows(tx);
          // In this order, a prepayment that ends meanwhile shows as pending or as gas.
          boolean isPending = rows.isPrepaying(wallet);
          long own = rows.ownGas(wallet);
          return new Terms(
              own,
              own >= prices.of(Relay.X402_PURCHASE),
              isPending,
              allowances.sharedLeft(rows, wallet, prices),
              relay.chain().self(),
              rates.priceOf(SUGGESTED_PURCHASES * purchase + prices.move()),
              balance,
              rates.pricePerMillion(),
              nowS);
        });
  }

  /** Sends a prepayment, or returns the progress of a known one. */
  public Progress take(PaymentAuthorization payment, AccountSignature signature) {
    String key = relay.key("prepay/", payment);
    Optional<Progress> known = relay.progress(key);
    if (known.isPresent()) {
      allowances.database().run(tx -> new GasRows(tx).endPrepayments(!isTestToken()));
      return known.get();
    }
    GasPrices prices = ask(allowances.prices());
    boolean hasCode = relay.chain().hasCode(payment.from());
    // No budget pays for more than this. A wallet's code gets room for its signature check.
    long held = hasCode ? prices.of(Relay.X402_PURCHASE) : prices.move();
    requireAmount(payment, held + prices.of(Relay.PURCHASE));
    long bought = rates().gasFor(payment.value());
    long drawn = isTestToken() ? bought : held;
    Call call = relay.checked(payment, payment.validBefore(), signature);
    allowances
        .database()
        .run(tx -> {
          GasRows rows = new GasRows(tx);
          Address wallet = rows.walletOf(payment.from());
          if (rows.addCharge(key, wallet, Relay.PREPAYMENT, held, 0)) {
            // Code can fail for free, so wallets with code leave half of the budget to keys.
            long budget = prices.affordable() * BUDGET_PERCENT / (hasCode ? 200 : 100);
            requireRoom(rows, wallet, drawn, budget);
            rows.drawShared(key, drawn);
            rows.setBuys(key, bought - held);
          }
        });
    return relay.send(key, call);
  }

  private void requireAmount(PaymentAuthorization payment, long leastGas) {
    BigInteger least = rates().priceOf(leastGas);
    Address self = relay.chain().self();
    if (!payment.to().equals(self) || payment.value().compareTo(least) < 0) {
      throw RefusedException.conflict(
          "WRONG_AMOUNT",
          "A prepayment must send at least %s to %s.".formatted(Amounts.dollars(least), self));
    }
  }

  private static void requireRoom(GasRows rows, Address wallet, long gas, long budget) {
    rows.lockBudgets();
    // Several could spend the same dollars, and all but one would waste the gas.
    if (rows.isPrepaying(wallet)) {
      throw RefusedException.conflict(
          "PREPAYMENT_PENDING",
          "The wallet's last prepayment is not mined yet. Try again shortly.");
    }
    GasRows.Day day = rows.lastDay(wallet, GasRows.Budget.PREPAYMENTS);
    if (day.drawn() + day.drawnByWallet() + gas > budget) {
      throw RefusedException.conflict(
          "GAS_SOLD_OUT",
          "This coordinator cannot sell your wallet so much gas today. Nothing was paid. Try less, or later.");
    }
  }

  /** Credits mined prepayments, and returns what reservations have not needed. */
  public void settle() {
    if (allowances.config().isPresent()) {
      allowances.database().run(tx -> new GasRows(tx).endPrepayments(!isTestToken()));
      allowances.database().run(tx -> new GasRows(tx).returnUnused());
    }
  }

  private boolean isTestToken() {
    return relay.chain().deployment().hasTestToken();
  }

  AllowanceConfig rates() {
    return allowances
        .config()
        .orElseThrow(() ->
            RefusedException.conflict(
                "NO_ALLOWANCE", "This coordinator sells no gas, and relays no transfers."));
  }
}
