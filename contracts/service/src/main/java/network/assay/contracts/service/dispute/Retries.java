package network.assay.contracts.service.dispute;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import network.assay.contracts.client.send.IntentConflict;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.protocol.Address;
import org.jspecify.annotations.Nullable;

/**
 * Sends a transaction that may need several attempts. If an earlier attempt is still pending, even
 * from before a restart, this class waits for it instead of sending again.
 */
public final class Retries {
  private static final int ATTEMPTS_MAX = 1_000;
  private static final long TIMEOUT_S = 120;

  private final TransactionSender sender;

  /** The transaction was refused, reverted or is not mined yet. The caller tries again later. */
  public static final class NotDone extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotDone(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  public Retries(TransactionSender sender) {
    this.sender = sender;
  }

  public Address address() {
    return sender.address();
  }

  /**
   * Sends the transaction and waits until it has succeeded, or throws {@link NotDone}. The caller
   * must first check on chain that the transaction is still needed.
   *
   * @param intent builds the transaction for a given attempt id
   */
  public void send(String purpose, Function<String, TxIntent> intent) {
    String id = currentAttempt(purpose);
    try {
      var _ = sender.submit(intent.apply(id)).get(TIMEOUT_S, TimeUnit.SECONDS).requireIncluded();
    } catch (TxOutcome.TxFailed | ExecutionException e) {
      throw new NotDone(String.valueOf(e.getMessage()), e);
    } catch (TimeoutException | IntentConflict e) {
      throw new NotDone(id + " is not mined yet: " + sender.health().reason(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NotDone("The wait for " + id + " was interrupted.", e);
    }
  }

  /** Whether a transaction for this purpose is queued or sent, and so may still be mined. */
  public boolean isPending(String purpose) {
    return sender.status(currentAttempt(purpose)).isPresent();
  }

  private String currentAttempt(String purpose) {
    for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
      String id = purpose + "/" + attempt;
      boolean isFinished =
          sender
              .status(id)
              .map(status ->
                  switch (status.phase()) {
                    case QUEUED, SENT -> false;
                    case MINED, FINAL, REFUSED, DISPLACED -> true;
                  })
              .orElse(false);
      if (!isFinished) {
        return id;
      }
    }
    throw new NotDone(purpose + " failed " + ATTEMPTS_MAX + " times.", null);
  }
}
