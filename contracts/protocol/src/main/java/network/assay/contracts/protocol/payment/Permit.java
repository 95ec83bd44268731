package network.assay.contracts.protocol.payment;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * An EIP-2612 permit, which a consumer's wallet signs in the token's own EIP-712 domain. It does
 * not identify an Order, so the consumer signs the Order as well.
 *
 * @param value token base units
 * @param nonce the token's {@code nonces(owner)}
 * @param deadline inclusive, Unix seconds
 */
public record Permit(
    Address owner, Address spender, BigInteger value, BigInteger nonce, BigInteger deadline)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "Permit(address owner,address spender,uint256 value,uint256 nonce,uint256 deadline)");

  public Permit {
    var _ = TYPE.encode(owner, spender, value, nonce, deadline);
  }

  /** The permit that lets the vault take this order's amount, and no more. */
  public static Permit forOrder(Order order, Address vault, BigInteger nonce, long deadlineS) {
    return new Permit(
        order.consumer(), vault, order.amount(), nonce, BigInteger.valueOf(deadlineS));
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {owner, spender, value, nonce, deadline};
  }
}
