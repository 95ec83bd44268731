package network.assay.contracts.client.sign;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;

/** Signs EIP-1559 transactions with one local or remote secp256k1 key. */
public interface TxSigner {
  Address address();

  SignedTx sign(UnsignedTx transaction);

  /**
   * An unsigned EIP-1559 transaction.
   *
   * @param priorityFeePerGas the tip for the block's producer, in wei
   * @param maxFeePerGas the highest price in wei, including the base fee
   * @param to the recipient, or empty for a contract creation
   * @param data the calldata or init code as 0x-prefixed hexadecimal
   */
  record UnsignedTx(
      long chainId,
      long nonce,
      long gasLimit,
      BigInteger priorityFeePerGas,
      BigInteger maxFeePerGas,
      Optional<Address> to,
      BigInteger valueWei,
      String data) {
    public UnsignedTx {
      if (priorityFeePerGas.signum() < 0 || priorityFeePerGas.compareTo(maxFeePerGas) > 0) {
        throw new IllegalArgumentException(
            "expected 0 ≤ priority fee ≤ max fee, got "
                + priorityFeePerGas
                + " and "
                + maxFeePerGas);
      }
      if (nonce < 0 || gasLimit <= 0 || valueWei.signum() < 0) {
        throw new IllegalArgumentException(
            "expected a nonce ≥ 0, gas > 0 and value ≥ 0, got "
                + nonce
                + ", "
                + gasLimit
                + " and "
                + valueWei);
      }
    }
  }

  /**
   * A signed transaction.
   *
   * @param raw the encoded typed transaction as 0x-prefixed hexadecimal
   * @param hash the transaction's hash, which is the keccak256 of raw
   */
  record SignedTx(String raw, String hash) {}
}
