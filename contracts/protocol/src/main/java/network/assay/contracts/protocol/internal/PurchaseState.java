package network.assay.contracts.protocol.internal;

import java.math.BigInteger;

/**
 * The state of an order in its consumer's words. The contracts' states mislead there: a paid rental
 * ends as REFUNDED, because the rest of its escrow returns.
 */
public enum PurchaseState {
  /** No provider has accepted it yet. */
  STARTING,
  RUNNING,
  /** Its result waits for the oracles' verdict or for the consumer's acceptance. */
  CHECKING,
  /** It is stopped, and the rest of its escrow has not been refunded yet. */
  CLOSING,
  /** Its provider is paid for a result. */
  FINISHED,
  /** It is over, and cost only the time that it ran. */
  ENDED,
  DISPUTED,
  REFUNDED,
  /** No provider took it, and nothing was paid. */
  UNPLACED;

  /** Reads an attempt's fields in the coordinator's API. They do not show a stop. */
  public static PurchaseState of(String state, String verdict, BigInteger paid) {
    return switch (state) {
      case "SUBMITTED", "NONE", "FUNDED", "ASSIGNED" -> STARTING;
      case "RUNNING", "CHECKPOINTED" -> RUNNING;
      case "COMMITTED" -> CHECKING;
      case "DISPUTED" -> DISPUTED;
      case "UNPLACED" -> UNPLACED;
      default -> settled(verdict, paid);
    };
  }

  private static PurchaseState settled(String verdict, BigInteger paid) {
    if (verdict.equals("OK") || verdict.equals("PARTIAL")) {
      return FINISHED;
    }
    return paid.signum() > 0 ? ENDED : REFUNDED;
  }
}
