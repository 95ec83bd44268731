package network.assay.contracts.client.send;

import network.assay.contracts.client.rpc.TxReceipt;

/** The result of submitting an intent. */
public sealed interface TxOutcome {
  String intentId();

  /** Mined and executed. */
  record Included(String intentId, TxReceipt receipt) implements TxOutcome {}

  /** Mined but reverted. The fee was paid and the nonce is used. */
  record Reverted(String intentId, TxReceipt receipt, RevertReason reason) implements TxOutcome {}

  /** Never sent, because it would revert on the latest block or needs more gas than allowed. */
  record Refused(String intentId, RevertReason reason) implements TxOutcome {}

  /**
   * Will never be mined, because a final transaction from outside this journal used its nonce.
   * Either another program has this key, or a journal was lost.
   */
  record Displaced(String intentId, long nonce) implements TxOutcome {}

  /** Returns the receipt of a successful transaction, and otherwise throws {@link TxFailed}. */
  default TxReceipt requireIncluded() {
    return switch (this) {
      case Included included -> included.receipt();
      case Reverted reverted ->
          throw new TxFailed(intentId() + " reverted with " + reverted.reason(), this);
      case Refused refused ->
          throw new TxFailed(intentId() + " was not sent: " + refused.reason(), this);
      case Displaced displaced ->
          throw new TxFailed(
              intentId() + " was displaced: a foreign transaction used nonce " + displaced.nonce(),
              this);
    };
  }

  /** Thrown when a transaction that had to succeed was reverted, refused or displaced. */
  final class TxFailed extends RuntimeException {
    private final transient TxOutcome outcome;

    TxFailed(String message, TxOutcome outcome) {
      super(message);
      this.outcome = outcome;
    }

    public TxOutcome outcome() {
      return outcome;
    }
  }
}
