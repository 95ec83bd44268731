package network.assay.coordinator.app.faucet;

import java.math.BigInteger;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.wallet.Invitations;
import network.assay.coordinator.app.problem.RefusedException;

/** Mints test dollars if the token allows it. On a development chain it also gives gas. */
public final class Faucet {
  /** The id of a development chain (Anvil or the project's Besu). No public chain uses it. */
  public static final long CHAIN_ID = 31_337;

  /** The amount minted per request: 100 test dollars, in token base units. */
  public static final BigInteger MONEY = BigInteger.valueOf(100_000_000);

  /** The gas given per request: 0.01 ETH in wei, enough for about twenty transactions. */
  public static final BigInteger GAS_WEI = BigInteger.TEN.pow(16);

  private static final long HOUR_MS = 3_600_000;

  /** The default number of addresses funded per hour on a development chain (1 ETH in total). */
  private static final int DEVELOPMENT_PER_HOUR = 100;

  /** Limits one caller to a tenth of the hourly quota, except on a development chain. */
  private static final int CALLER_SHARES = 10;

  /** The faucet keeps enough of the coordinator's ETH for this many transactions for orders. */
  private static final int CALLS_KEPT = 50;

  private static final long TIMEOUT_S = 30;

  /**
   * Submits a transaction once per id, even across restarts ({@code TransactionSender::submit}).
   */
  @FunctionalInterface
  public interface Submit {
    CompletableFuture<TxOutcome> submit(TxIntent intent);
  }

  @FunctionalInterface
  public interface Mint {
    TxIntent make(String id, Address to, BigInteger amount);
  }

  private final boolean givesGas;
  private final Mint money;
  private final Submit sender;
  private final Supplier<Optional<GasOutlook>> gas;
  private final LongSupplier clockMs;
  private final int perHour;

  /** Maps each address funded in the current hour to the caller that requested it. */
  private final Map<Address, String> given = new HashMap<>();

  private long hour;

  public Faucet(
      long chainId,
      int perHour,
      Mint money,
      Submit sender,
      Supplier<Optional<GasOutlook>> gas,
      LongSupplier clockMs) {
    this.givesGas = chainId == CHAIN_ID;
    this.perHour = perHour;
    this.money = money;
    this.sender = sender;
    this.gas = gas;
    this.clockMs = clockMs;
  }

  /** Returns the most addresses that are funded per hour, or 0 if there is no faucet. */
  public static int perHour(Deployment at, Optional<Integer> configured) {
    boolean isDevelopment = at.chainId() == CHAIN_ID;
    if (Invitations.exist(at) || !(isDevelopment || at.hasTestToken())) {
      return 0;
    }
    return configured.orElse(isDevelopment ? DEVELOPMENT_PER_HOUR : 0);
  }

  public boolean givesGas() {
    return givesGas;
  }

  /**
   * Funds an address at most once an hour. A repeated request returns the same transactions.
   *
   * @return the hash of the token transaction, followed by that of the gas transfer, if any
   * @throws RefusedException for example with FAUCET_EMPTY, NOT_YET_INCLUDED or NOT_GIVEN
   */
  public List<String> give(Address to, boolean withGas, String caller) {
    if (withGas && !givesGas) {
      throw RefusedException.notFound(
          "NO_SUCH_PAGE", "Only a development chain gives gas. Ask with dollarsOnly.");
    }
    requireSpare(withGas ? GAS_WEI : BigInteger.ZERO);
    long now = clockMs.getAsLong() / HOUR_MS;
    count(to, caller, now);
    String gift = " " + to.hex() + " " + now;
    CompletableFuture<TxOutcome> dollars =
        sender.submit(money.make("faucet money" + gift, to, MONEY));
    if (!withGas) {
      return List.of(hash(dollars));
    }
    CompletableFuture<TxOutcome> coins =
        sender.submit(TxIntent.pay("faucet coins" + gift, to, GAS_WEI));
    return List.of(hash(dollars), hash(coins));
  }

  private void requireSpare(BigInteger giftWei) {
    if (gas.get().filter(outlook -> spareWei(outlook).compareTo(giftWei) < 0).isPresent()) {
      throw RefusedException.unavailable(
          "FAUCET_EMPTY", "The coordinator keeps the rest of its ETH for sales. Retry later.");
    }
  }

  private static BigInteger spareWei(GasOutlook outlook) {
    GasOutlook kept = outlook.reserving(CALLS_KEPT * outlook.callGas());
    return kept.balanceWei().subtract(kept.pendingWei());
  }

  private synchronized void count(Address to, String caller, long now) {
    if (now != hour) {
      hour = now;
      given.clear();
    }
    int perCaller = givesGas ? perHour : Math.ceilDiv(perHour, CALLER_SHARES);
    boolean isEmpty =
        given.size() >= perHour || Collections.frequency(given.values(), caller) >= perCaller;
    if (isEmpty && !given.containsKey(to)) {
      throw RefusedException.unavailable(
          "FAUCET_EMPTY",
          "The faucet funds at most %d addresses an hour, and %d for one caller. Retry later."
              .formatted(perHour, perCaller));
    }
    given.putIfAbsent(to, caller);
  }

  static String hash(CompletableFuture<TxOutcome> outcome) {
    try {
      return outcome.get(TIMEOUT_S, TimeUnit.SECONDS).requireIncluded().transactionHash();
    } catch (TimeoutException e) {
      throw RefusedException.unavailable(
          "NOT_YET_INCLUDED", "The transfer is pending. It is safe to retry.");
    } catch (ExecutionException | TxOutcome.TxFailed e) {
      throw RefusedException.unavailable("NOT_GIVEN", "The transaction failed: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RefusedException.unavailable(
          "NOT_YET_INCLUDED", "The coordinator is stopping. Retry later.");
    }
  }
}
