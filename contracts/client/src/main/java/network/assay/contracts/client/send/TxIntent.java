package network.assay.contracts.client.send;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * A transaction that the caller wants executed exactly once.
 *
 * @param id the caller's idempotency key of 1 to 200 characters, which stays in effect after a
 *     crash
 * @param to the recipient, or empty for a contract creation
 * @param data the calldata or init code as 0x-prefixed hexadecimal
 * @param gasLimit the gas limit, or 0 to estimate it. With 0, a call that would revert is not sent.
 */
public record TxIntent(
    String id, Optional<Address> to, String data, BigInteger valueWei, long gasLimit) {
  /**
   * The maximum gas per transaction under EIP-7825.
   *
   * @deprecated The limit depends on the chain. Use {@link GasLimits#transactionGas}.
   */
  @Deprecated public static final long GAS_MAX = 16_777_216;

  public TxIntent {
    if (id.isEmpty() || id.length() > 200) {
      throw new IllegalArgumentException(
          "expected an intent id of 1 to 200 characters, got " + id.length());
    }
    if (valueWei.signum() < 0 || gasLimit < 0) {
      throw new IllegalArgumentException(
          "expected value ≥ 0 and gas ≥ 0, got " + valueWei + " and " + gasLimit);
    }
    if (!data.startsWith("0x") || data.length() % 2 != 0) {
      throw new IllegalArgumentException(
          "expected data as 0x and whole bytes, got " + data.length() + " characters");
    }
  }

  public static TxIntent call(String id, Address to, String data) {
    return new TxIntent(id, Optional.of(to), data, BigInteger.ZERO, 0);
  }

  public static TxIntent create(String id, String initCode) {
    return new TxIntent(id, Optional.empty(), initCode, BigInteger.ZERO, 0);
  }

  public static TxIntent pay(String id, Address to, BigInteger valueWei) {
    return new TxIntent(id, Optional.of(to), "0x", valueWei, 0);
  }

  public TxIntent withGas(long gas) {
    return new TxIntent(id, to, data, valueWei, gas);
  }

  /** Hashes the recipient, value and data, to detect an id that is reused for other content. */
  public Bytes32 contentHash() {
    return Keccak.hashUtf8(to.map(Address::hex).orElse("create") + "|" + valueWei + "|" + data);
  }
}
