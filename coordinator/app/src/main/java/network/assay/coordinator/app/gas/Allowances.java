package network.assay.coordinator.app.gas;

import static network.assay.coordinator.app.chain.ContractsChain.ask;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.chain.GasAllowance;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Transaction;

/**
 * Debits each transaction before it is signed: to its reservation, then to the gas that its wallet
 * has earned or prepaid, and then to a daily budget that all wallets share.
 *
 * @param config empty if purchases are not rationed
 * @param purchases all that a wallet has spent on the network
 */
public record Allowances(
    Database database,
    Supplier<GasPrices> prices,
    Optional<AllowanceConfig> config,
    long withdrawalsPerDay,
    BiFunction<Transaction, Address, BigInteger> purchases)
    implements GasAllowance {
  static final int DEPLOYMENTS_PER_HOUR = 60;

  /** New wallets leave the ETH for so many moves: a quarter of what a new coordinator gets. */
  private static final int KEPT_MOVES = 200;

  @Override
  public void reserve(Address payer, Relay relay, String subject) {
    if (config.isEmpty() && relay != Relay.WITHDRAWAL && relay != Relay.DEPLOYMENT) {
      return;
    }
    Address wallet = database.transaction(tx -> new GasRows(tx).walletOf(payer));
    GasPrices now = ask(prices);
    long gas = now.of(relay);
    boolean isDrawn = relay != Relay.FUNDED && relay != Relay.COVERED;
    config.ifPresent(rates -> creditPurchases(wallet, now.of(Relay.X402_PURCHASE), rates));
    database.run(tx -> {
      GasRows rows = new GasRows(tx);
      if (rows.addCharge(subject, wallet, relay, gas, now.closingOf(relay))
          && isDrawn
          && !(config.isPresent() && rows.drawOwn(subject, wallet, gas))) {
        // Refuse before the lock too, or a flood would wait for it on all database connections.
        requireShared(rows, wallet, relay, now);
        rows.lockBudgets();
        requireShared(rows, wallet, relay, now);
        rows.drawShared(subject, gas);
      }
    });
  }

  /** Adding up a wallet's purchases is slow, so it holds no lock and waits until gas is short. */
  private void creditPurchases(Address wallet, long wanted, AllowanceConfig rates) {
    database.run(tx -> {
      GasRows rows = new GasRows(tx);
      if (rows.ownGas(wallet) < wanted) {
        rows.setEarned(wallet, rates.gasEarnedBy(purchases.apply(tx, wallet)));
      }
    });
  }

  private void requireShared(GasRows rows, Address wallet, Relay relay, GasPrices now) {
    if (relay == Relay.WITHDRAWAL
        && rows.sharedCount(relay, Duration.ofDays(1)) >= withdrawalsPerDay) {
      throw usedUp(
          "The budget of %d withdrawals without a purchase in 24 hours is used up."
              .formatted(withdrawalsPerDay));
    }
    if (relay == Relay.DEPLOYMENT
        && rows.sharedCount(relay, Duration.ofHours(1)) >= DEPLOYMENTS_PER_HOUR) {
      throw usedUp("The budget of " + DEPLOYMENTS_PER_HOUR + " deployments an hour is used up.");
    }
    if (config.isPresent() && sharedLeft(rows, wallet, now) < now.of(relay)) {
      throw usedUp("The free gas that this coordinator has for your wallet today is used up.");
    }
  }

  /**
   * What this wallet can still draw. Its own draws count twice, so it leaves others as much as it
   * takes. The ETH for open reservations, and for another day like the last, is never shared.
   */
  long sharedLeft(GasRows rows, Address wallet, GasPrices now) {
    GasRows.Day day = rows.lastDay(wallet, GasRows.Budget.NEW_WALLETS);
    long budget = now.affordable() * config.orElseThrow().newWalletsPercent() / 100;
    long spare = now.affordable() - KEPT_MOVES * now.move() - day.needed();
    return Math.max(0, Math.min(budget - day.drawn() - day.drawnByWallet(), spare));
  }

  private RefusedException usedUp(String cause) {
    String remedy =
        config.isPresent()
            ? "Prepay a few cents of gas with 'assay wallet prepay-gas', or try later."
            : "Try later, or pay the gas with your own ETH.";
    return RefusedException.conflict("RELAY_BUDGET_USED", cause + " Nothing was paid. " + remedy);
  }

  @Override
  public void release(String subject) {
    database.run(tx -> new GasRows(tx).removeUnsigned(subject));
  }

  @Override
  public void debitBatched(String key) {
    if (config.isPresent()) {
      var _ = allows(key.replaceFirst("^open/", "batched/"), prices.get().move() / 2);
    }
  }

  /** Whether the sender may sign a transaction with this estimate. If so, it is debited, once. */
  public boolean allows(String key, long gas) {
    Step step = Step.of(key);
    if (config.isEmpty() || !step.isRationed()) {
      return true;
    }
    GasPrices now = prices.get();
    return database.transaction(tx -> debit(new GasRows(tx), step, gas, now));
  }

  private boolean debit(GasRows rows, Step step, long gas, GasPrices now) {
    String subject = step.subject(rows);
    // All work of unknown wallets shares one wallet's part of the budget.
    var _ = rows.addCharge(subject, Address.ZERO, Relay.FUNDED, 0, 0);
    GasRows.Charge charge = rows.lockCharge(subject, step.key());
    if (charge.hasKey()) {
      return true;
    }
    long excess = gas - charge.held();
    if (excess > 0 && !rows.drawOwn(subject, charge.wallet(), excess)) {
      if (!step.isGuaranteed(gas, now) && !mayShare(rows, charge, excess, now)) {
        return false;
      }
      rows.drawShared(subject, excess);
    }
    rows.addSigned(subject, step.key(), gas);
    return true;
  }

  private boolean mayShare(GasRows rows, GasRows.Charge charge, long gas, GasPrices now) {
    rows.lockBudgets();
    return charge.relay() != Relay.PREPAYMENT && sharedLeft(rows, charge.wallet(), now) >= gas;
  }
}
