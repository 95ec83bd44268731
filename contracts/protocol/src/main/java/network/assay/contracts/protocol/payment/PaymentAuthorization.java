package network.assay.contracts.protocol.payment;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TopUp;
import network.assay.contracts.protocol.TypedStruct;

/**
 * The message that a consumer's wallet signs to pay by EIP-3009: {@code ReceiveWithAuthorization}
 * in the token's own EIP-712 domain, with the order's digest as nonce.
 *
 * @param validAfter exclusive lower bound, Unix seconds
 * @param validBefore exclusive upper bound, Unix seconds
 */
public record PaymentAuthorization(
    Address from,
    Address to,
    BigInteger value,
    BigInteger validAfter,
    BigInteger validBefore,
    Bytes32 nonce)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "ReceiveWithAuthorization(address from,address to,uint256 value,uint256 validAfter,"
              + "uint256 validBefore,bytes32 nonce)");

  public PaymentAuthorization {
    var _ = TYPE.encode(from, to, value, validAfter, validBefore, nonce);
  }

  /** The authorisation that pays this order into the vault. */
  public static PaymentAuthorization forOrder(
      Order order,
      Bytes32 orderHash,
      Address vault,
      BigInteger validAfter,
      BigInteger validBefore) {
    return new PaymentAuthorization(
        order.consumer(), vault, order.amount(), validAfter, validBefore, orderHash);
  }

  /**
   * The authorisation that pays this top-up into the vault.
   *
   * @param digest the top-up's digest in the RateMarket's domain
   */
  public static PaymentAuthorization forTopUp(
      TopUp topUp,
      Bytes32 digest,
      Address consumer,
      Address vault,
      BigInteger validAfter,
      BigInteger validBefore) {
    return new PaymentAuthorization(
        consumer, vault, topUp.amount(), validAfter, validBefore, digest);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {from, to, value, validAfter, validBefore, nonce};
  }
}
