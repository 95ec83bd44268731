package network.assay.contracts.protocol;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The hashes within an {@link ObservationList}: SHA-256, in a tree as RFC 9162, 2.1.1 has it. Every
 * oracle makes five for each job and each other oracle, no contract reads them, and processors have
 * instructions for SHA-256 that they lack for keccak. docs/PROTOCOL.md §6.
 */
public final class ListHashes {
  /** Never fed: a copy of it costs less than asking the providers again. */
  private static final MessageDigest FRESH = sha256();

  private ListHashes() {}

  /** {@code SHA-256(0x00 ‖ entry)}. */
  static Bytes32 leaf(byte[] entry) {
    return digest(ByteBuffer.allocate(1 + entry.length).put((byte) 0).put(entry));
  }

  /** {@code SHA-256(0x01 ‖ left ‖ right)}. */
  public static Bytes32 node(Bytes32 left, Bytes32 right) {
    ByteBuffer input = ByteBuffer.allocate(1 + 2 * 32).put((byte) 1);
    left.putInto(input);
    right.putInto(input);
    return digest(input);
  }

  /** {@code SHA-256(salt ‖ oracle address ‖ verdictHash ‖ leafHash)}. */
  public static Bytes32 commitment(
      Bytes32 salt, Address oracle, Bytes32 verdictHash, Bytes32 leafHash) {
    ByteBuffer input = ByteBuffer.allocate(20 + 3 * 32);
    salt.putInto(input);
    input.put(oracle.toArray());
    verdictHash.putInto(input);
    leafHash.putInto(input);
    return digest(input);
  }

  private static Bytes32 digest(ByteBuffer full) {
    try {
      return Bytes32.of(((MessageDigest) FRESH.clone()).digest(full.array()));
    } catch (CloneNotSupportedException providerCannot) {
      return Bytes32.of(sha256().digest(full.array()));
    }
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
