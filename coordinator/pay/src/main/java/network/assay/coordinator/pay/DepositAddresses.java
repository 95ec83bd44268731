package network.assay.coordinator.pay;

import java.util.HexFormat;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * Computes an Order's deposit address without a chain request (docs/PROTOCOL.md §11). Sources:
 * EIP-1014 (CREATE2), EIP-1167 (minimal proxy).
 *
 * @param factory the DepositFactory
 * @param code the contract that every deposit address is a clone of
 */
public record DepositAddresses(Address factory, Address code) {
  private static final byte[] BEFORE_CODE =
      HexFormat.of().parseHex("3d602d80600a3d3981f3363d3d373d3d3d363d73");
  private static final byte[] AFTER_CODE =
      HexFormat.of().parseHex("5af43d82803e903d91602b57fd5bf3");

  /**
   * Returns an order's deposit address.
   *
   * @param payer the Order's consumer, which is refunded any funds that the Order does not use
   * @param refundableAt the chain time in seconds from which anyone may trigger the refund
   */
  public Address of(Bytes32 orderHash, Address payer, long refundableAt) {
    Bytes32 salt =
        Keccak.hash(
            Bytes.start()
                .raw(orderHash)
                .raw(new byte[12])
                .raw(payer)
                .raw(new byte[24])
                .u64(refundableAt)
                .toArray());
    Bytes32 creation = Keccak.hash(BEFORE_CODE, code.toArray(), AFTER_CODE);
    Bytes32 hash =
        Keccak.hash(
            new byte[] {(byte) 0xff}, factory.toArray(), salt.toArray(), creation.toArray());
    return Address.of(hash.toArray(), 12);
  }
}
