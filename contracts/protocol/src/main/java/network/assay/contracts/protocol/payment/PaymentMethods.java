package network.assay.contracts.protocol.payment;

import network.assay.contracts.protocol.Order;

/** The payment methods, numbered as in {@link Order#lane} and Lanes.sol (PROTOCOL.md §11). */
public final class PaymentMethods {
  /** Pays from vault credit, authorised by a signed Order or by the consumer's own call. */
  public static final int PRIOR_BALANCE = 0;

  /** Pays with one signature, of a {@link PaymentAuthorization}. */
  public static final int EIP3009 = 1;

  /** Pays with one signature, of a Permit2 transfer that has the Order as its witness. */
  public static final int PERMIT2 = 2;

  /** Pays with two signatures, of a {@link Permit} and of the Order. */
  public static final int EIP2612 = 3;

  /** Pays with an ordinary token transfer to the Order's deposit address. */
  public static final int DEPOSIT = 4;

  private PaymentMethods() {}
}
