package network.assay.contracts.client.send;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.Reconciler.View;
import network.assay.contracts.protocol.Address;

/**
 * Follows the account's balance and spending. Some nodes accept a transaction that its sender
 * cannot pay for, and then never mine it.
 */
final class GasBalance {
  private static final Duration REUSE = Duration.ofMinutes(5);
  private static final Duration REUSE_WHILE_LOW = Duration.ofMinutes(1);

  /** Below this many calls, a role that keeps a reserve may be waiting for a refill. */
  private static final int LOW_CALLS = 50;

  private final RpcEndpoints rpc;
  private final Address account;
  private final TxJournal journal;
  private BigInteger balanceWei = BigInteger.ZERO;
  private long readAtNonce = -1;
  private long readAtBlock = -1;
  private long readAtMs;
  private long callGas;
  private long gasPerDay;
  private long gasPerDayAtMs;
  private volatile Optional<GasOutlook> outlook = Optional.empty();

  GasBalance(RpcEndpoints rpc, Address account, TxJournal journal) {
    this.rpc = rpc;
    this.account = account;
    this.journal = journal;
  }

  Optional<GasOutlook> outlook() {
    return outlook;
  }

  boolean isStale() {
    boolean isLow =
        outlook.filter(gas -> gas.isLow() || !gas.affords(LOW_CALLS * callGas)).isPresent();
    return isOlder(readAtMs, isLow ? REUSE_WHILE_LOW : REUSE);
  }

  /** Makes the next use read the balance again. */
  void invalidate() {
    readAtMs = 0;
  }

  /** The balance is read again after a mined transaction, and at each block while it is short. */
  BigInteger wei(View view) {
    if (view.nonce() != readAtNonce
        || isStale()
        || (view.head() != readAtBlock && outlook.filter(GasOutlook::isShort).isPresent())) {
      balanceWei = rpc.read("the balance of " + account, node -> node.balance(account.hex()));
      readAtNonce = view.nonce();
      readAtBlock = view.head();
      readAtMs = System.currentTimeMillis();
    }
    return balanceWei;
  }

  /** Updates the outlook. A queued intent has no estimate yet, and counts as a typical call. */
  GasOutlook update(View view, Fees market, BigInteger unminedWei) {
    if (callGas == 0) {
      callGas = new GasEstimator(rpc, account).transferGas() * GasReserve.TRANSFERS_PER_CALL;
    }
    if (isOlder(gasPerDayAtMs, REUSE)) {
      gasPerDay = journal.usage().gasPerDay();
      gasPerDayAtMs = System.currentTimeMillis();
    }
    BigInteger queuedGas = BigInteger.valueOf(callGas * journal.usage().queued());
    BigInteger pendingWei = unminedWei.add(market.max().multiply(queuedGas));
    BigInteger priceWei = view.baseFee().add(market.priority()).min(market.max());
    BigInteger perDayWei = priceWei.multiply(BigInteger.valueOf(Math.max(gasPerDay, callGas)));
    var next = new GasOutlook(account, wei(view), pendingWei, market.max(), callGas, perDayWei);
    outlook = Optional.of(next);
    return next;
  }

  /** By the wall clock, which also counts the time that a machine was suspended. */
  private static boolean isOlder(long atMs, Duration age) {
    return Math.abs(System.currentTimeMillis() - atMs) >= age.toMillis();
  }
}
