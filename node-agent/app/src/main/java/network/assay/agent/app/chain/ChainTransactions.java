package network.assay.agent.app.chain;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.send.IntentConflict;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TransactionSender.Status;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.protocol.Address;

/**
 * Sends transactions and waits until they are mined. Each has a purpose, a name such as "accept/17"
 * that its retries share. A retry starts only when no earlier attempt is pending, even one from
 * before a restart.
 */
public final class ChainTransactions {
  private static final int TRIES_MAX = 10_000;

  private final TransactionSender sender;
  private final Duration timeout;

  /**
   * Creates a sender that waits up to {@code timeout} for each transaction. A transaction that
   * times out may still be mined.
   */
  public ChainTransactions(TransactionSender sender, Duration timeout) {
    this.sender = sender;
    this.timeout = timeout;
  }

  /**
   * Sends a transaction, and returns once it is mined successfully.
   *
   * @param purpose names the action; only one transaction per purpose is pending at a time
   * @param intent builds the transaction intent for a given id
   */
  public void send(String purpose, Function<String, TxIntent> intent)
      throws PortException, InterruptedException {
    for (int turn = 1; turn <= TRIES_MAX; turn++) {
      String id = purpose + "/" + turn;
      if (isOver(sender.status(id))) {
        continue;
      }
      try {
        await(purpose, sender.submit(intent.apply(id)));
        return;
      } catch (IntentConflict e) {
        // A different transaction for this purpose is pending from before a restart. It will be
        // mined or fail on its own.
        throw new PortException(purpose + ": an earlier transaction is still pending", e);
      }
    }
    throw new PortException(purpose + " failed " + TRIES_MAX + " times");
  }

  public boolean sendsAs(Address account) {
    return sender.address().equals(account);
  }

  /** Whether a transaction for this purpose may still be mined. */
  public boolean isPending(String purpose) {
    return hasAttempt(purpose, Set.of(Status.Phase.QUEUED, Status.Phase.SENT));
  }

  /** Whether a transaction for this purpose was mined, even if it reverted. */
  public boolean wasMined(String purpose) {
    return hasAttempt(purpose, Set.of(Status.Phase.MINED, Status.Phase.FINAL));
  }

  private boolean hasAttempt(String purpose, Set<Status.Phase> phases) {
    return IntStream.rangeClosed(1, TRIES_MAX)
        .mapToObj(turn -> sender.status(purpose + "/" + turn))
        .takeWhile(Optional::isPresent)
        .flatMap(Optional::stream)
        .map(Status::phase)
        .anyMatch(phases::contains);
  }

  private static boolean isOver(Optional<Status> status) {
    return status
        .map(Status::phase)
        .filter(p -> p != Status.Phase.QUEUED && p != Status.Phase.SENT)
        .isPresent();
  }

  private void await(String purpose, CompletableFuture<TxOutcome> future)
      throws PortException, InterruptedException {
    try {
      var _ = future.get(timeout.toMillis(), TimeUnit.MILLISECONDS).requireIncluded();
    } catch (TimeoutException e) {
      throw new PortException(
          purpose
              + " was not mined within "
              + timeout.toSeconds()
              + " s: "
              + sender.health().reason(),
          e);
    } catch (ExecutionException e) {
      throw new PortException(purpose + ": " + e.getMessage(), e);
    } catch (TxOutcome.TxFailed e) {
      throw new PortException(String.valueOf(e.getMessage()), e);
    }
  }
}
