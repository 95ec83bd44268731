package network.assay.contracts.protocol;

/**
 * A consumer's request to start no more work for an Order, signed as a line of text (EIP-191,
 * {@code personal_sign}). It moves no funds and cannot be revoked, so it needs no timestamp or
 * nonce. The Order's hash binds it to one chain and market.
 */
public final class StopRequest {
  private StopRequest() {}

  public static String text(Bytes32 orderHash) {
    return "Assay: stop the order " + orderHash.hex();
  }

  public static Bytes32 digest(Bytes32 orderHash) {
    return PersonalMessage.digest(text(orderHash));
  }

  /**
   * Returns the text of a stop request that also ends billing for running work. The plain request
   * does not end billing, because clients sign it automatically when they move work to another
   * device, and they still pay the first device if it comes online again.
   */
  public static String endBillingText(Bytes32 orderHash) {
    return text(orderHash) + " and end its billing";
  }
}
