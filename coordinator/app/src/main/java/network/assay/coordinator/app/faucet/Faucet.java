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

/** Mints test dollars where anyone may. Only on a development chain does it also give gas. */
public final class Faucet {
  /** That of Anvil and of our Besu; no public chain has it. */
  public static final long CHAIN_ID = 31_337;

  /** A hundred test dollars, token base units. */
  public static final BigInteger MONEY = BigInteger.valueOf(100_000_000);

  /** A hundredth coin, in wei: enough for some twenty transactions. */
  public static final BigInteger COINS = BigInteger.TEN.pow(16);

  private static final long HOUR_MS = 3_600_000;

  /** A development chain's default. Its coins are a hundredth of the coordinator's gas money. */
  private static final int DEVELOPMENT_PER_HOUR = 100;

  /** On other chains, one caller gets this part of an hour's addresses. */
  private static final int CALLER_SHARES = 10;

  /** The faucet leaves the gas of so many calls for sales. */
  private static final int CALLS_KEPT = 50;

  private static final long TIMEOUT_S = 30;

  /** {@code TransactionSender::submit}: the same id is sent once, also after a restart. */
  @FunctionalInterface
  public interface Submit {
    CompletableFuture<TxOutcome> submit(TxIntent intent);
  }

  /** {@code MoneyCalls::faucet}, which the test token alone has. */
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

  /** The caller that asked for each of this hour's addresses. */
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

  /** The most addresses that get dollars in an hour; 0 where there is no faucet. */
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
   * Gives once an hour; asking again then tells of the same transactions.
   *
   * @return the transactions' hashes, money first
   * @throws RefusedException FAUCET_EMPTY, NOT_YET_INCLUDED, NOT_GIVEN
   */
  public List<String> give(Address to, boolean withGas, String caller) {
    if (withGas && !givesGas) {
      throw RefusedException.notFound(
          "NO_SUCH_PAGE", "Only a development chain gives gas. Ask with dollarsOnly.");
    }
    requireSpare(withGas ? COINS : BigInteger.ZERO);
    long now = clockMs.getAsLong() / HOUR_MS;
    count(to, caller, now);
    String gift = " " + to.hex() + " " + now;
    CompletableFuture<TxOutcome> dollars =
        sender.submit(money.make("faucet money" + gift, to, MONEY));
    if (!withGas) {
      return List.of(hash(dollars));
    }
    CompletableFuture<TxOutcome> coins =
        sender.submit(TxIntent.pay("faucet coins" + gift, to, COINS));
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
