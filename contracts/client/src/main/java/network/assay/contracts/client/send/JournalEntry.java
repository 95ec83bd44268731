package network.assay.contracts.client.send;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An intent (a transaction request) and its state in the journal.
 *
 * @param nonce assigned before signing, never changed; null while queued or refused
 * @param gasLimit the gas limit of all attempts; 0 while queued
 * @param attempts every signed transaction of this nonce, cheapest first
 * @param mined the transaction's block, or null if it is not mined
 * @param reason why the intent was refused or reverted
 */
record JournalEntry(
    TxIntent intent,
    State state,
    @Nullable Long nonce,
    long gasLimit,
    List<Attempt> attempts,
    @Nullable Mined mined,
    @Nullable RevertReason reason) {
  enum State {
    /** Stored in the journal, but without a nonce yet. */
    QUEUED,
    /** Has a nonce and at least one signed transaction, but is not known to be mined. */
    SENT,
    /** In a block that may still be reorganised away. */
    MINED,
    /** In a block deeper than finalityBlocks. */
    FINAL,
    REFUSED,
    DISPLACED
  }

  record Attempt(String hash, String raw, Fees fees, long signedAtMs) {}

  record Mined(String hash, long blockNumber, String blockHash, boolean succeeded) {}

  long requireNonce() {
    Long n = nonce;
    if (n == null) {
      throw new IllegalStateException(intent.id() + " in state " + state + " has no nonce");
    }
    return n;
  }

  Mined requireMined() {
    Mined m = mined;
    if (m == null) {
      throw new IllegalStateException(intent.id() + " in state " + state + " is in no block");
    }
    return m;
  }
}
