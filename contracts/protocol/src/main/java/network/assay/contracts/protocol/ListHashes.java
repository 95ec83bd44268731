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
  private static final ThreadLocal<ListHashes> OWN = ThreadLocal.withInitial(ListHashes::new);

  private final ByteBuffer input = ByteBuffer.allocate(128);
  private final MessageDigest sha256;

  private ListHashes() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /** {@code SHA-256(0x00 ‖ entry)}. */
  static Bytes32 leaf(byte[] entry) {
    ListHashes own = OWN.get();
    own.input.clear().put((byte) 0).put(entry);
    return own.digest();
  }

  /** {@code SHA-256(0x01 ‖ left ‖ right)}. */
  public static Bytes32 node(Bytes32 left, Bytes32 right) {
    ListHashes own = OWN.get();
    left.putInto(own.input.clear().put((byte) 1));
    right.putInto(own.input);
    return own.digest();
  }

  /** {@code SHA-256(salt ‖ oracle address ‖ verdictHash ‖ leafHash)}. */
  public static Bytes32 commitment(
      Bytes32 salt, Address oracle, Bytes32 verdictHash, Bytes32 leafHash) {
    ListHashes own = OWN.get();
    salt.putInto(own.input.clear());
    own.input.put(oracle.toArray());
    verdictHash.putInto(own.input);
    leafHash.putInto(own.input);
    return own.digest();
  }

  private Bytes32 digest() {
    sha256.update(input.flip());
    return Bytes32.of(sha256.digest());
  }
}
