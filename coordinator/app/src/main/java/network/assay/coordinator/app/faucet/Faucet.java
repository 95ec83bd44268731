package network.assay.coordinator.app.faucet;

import java.math.BigInteger;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.problem.RefusedException;

/**
 * Gives a fresh address test money, and coins for gas. There is none but on a development chain:
 * whoever wants one must ask {@link #on}, which knows no other chain.
 */
public final class Faucet {
  /** That of Anvil and of our Besu; no public chain has it. */
  public static final long CHAIN_ID = 31_337;

  /** A hundred test dollars, token base units. */
  public static final BigInteger MONEY = BigInteger.valueOf(100_000_000);

  /** A hundredth coin, in wei: enough for some twenty transactions. */
  public static final BigInteger COINS = BigInteger.TEN.pow(16);

  private static final long HOUR_MS = 3_600_000;

  /** The coins are the coordinator's own gas money: one of its hundred an hour at most. */
  private static final int GIFTS_AN_HOUR_MAX = 100;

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

  private final Mint money;
  private final Submit sender;
  private final LongSupplier clockMs;
  private final Set<Address> given = new HashSet<>();
  private long hour;

  private Faucet(Mint money, Submit sender, LongSupplier clockMs) {
    this.money = money;
    this.sender = sender;
    this.clockMs = clockMs;
  }

  /** The faucet of a development chain; none on any other. */
  public static Optional<Faucet> on(long chainId, Mint money, Submit sender, LongSupplier clockMs) {
    return chainId == CHAIN_ID ? Optional.of(new Faucet(money, sender, clockMs)) : Optional.empty();
  }

  /**
   * Gives once an hour; asking again then tells of the same transactions.
   *
   * @return the transactions' hashes, money first
   * @throws RefusedException FAUCET_EMPTY, NOT_YET_INCLUDED, NOT_GIVEN
   */
  public List<String> give(Address to) {
    long now = clockMs.getAsLong() / HOUR_MS;
    count(to, now);
    String gift = " " + to.hex() + " " + now;
    CompletableFuture<TxOutcome> dollars =
        sender.submit(money.make("faucet money" + gift, to, MONEY));
    CompletableFuture<TxOutcome> coins =
        sender.submit(TxIntent.pay("faucet coins" + gift, to, COINS));
    return List.of(hash(dollars), hash(coins));
  }

  private synchronized void count(Address to, long now) {
    if (now != hour) {
      hour = now;
      given.clear();
    }
    if (given.size() >= GIFTS_AN_HOUR_MAX && !given.contains(to)) {
      throw RefusedException.unavailable(
          "FAUCET_EMPTY",
          "The faucet funds at most " + GIFTS_AN_HOUR_MAX + " addresses an hour. Retry later.");
    }
    given.add(to);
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
