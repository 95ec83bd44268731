package network.assay.coordinator.app.chain;

import java.util.concurrent.CompletableFuture;
import network.assay.coordinator.app.store.Call;

/** Sends the coordinator's transactions, once per idempotency key even across crashes. */
public interface Sender {

  sealed interface Sent {}

  /** The transaction was mined and succeeded. */
  record Included(String txHash) implements Sent {}

  /**
   * The transaction reverted, or will never be mined.
   *
   * @param txHash empty if nothing was mined
   * @param reason the error's name, from the contract or from the transaction sender
   * @param detail the error with its arguments
   */
  record Failed(String txHash, String reason, String detail) implements Sent {}

  /**
   * Records the transaction durably before returning, and sends it. A repeated key, even after a
   * restart, sends nothing new and completes with the same outcome.
   */
  CompletableFuture<Sent> send(String key, Call call);
}
