package network.assay.contracts.protocol.consensus;

import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;

/**
 * Computes the hashes of an {@link ObservationList}: a SHA-256 Merkle tree as in RFC 9162, 2.1.1.
 * SHA-256 replaces keccak here because CPUs accelerate it and no contract reads these hashes. Speed
 * matters, because an oracle computes several hashes per job and peer (docs/PROTOCOL.md §6).
 *
 * <p>Not thread-safe: an instance reuses its buffers to avoid allocations.
 */
public final class ListHashes {
  private final MessageDigest sha256 = sha256();
  private final Bytes input = Bytes.start();
  private final byte[] output = new byte[Bytes32.SIZE];

  /** {@code SHA-256(0x00 ‖ entry)}. */
  public Bytes32 leaf(ListedEntry entry) {
    return digest(entry.writeTo(input.clear().u8(0)));
  }

  /** {@code SHA-256(0x01 ‖ left ‖ right)}. */
  public Bytes32 node(Bytes32 left, Bytes32 right) {
    return digest(input.clear().u8(1).raw(left).raw(right));
  }

  /** {@code SHA-256(salt ‖ oracle address ‖ verdictHash ‖ leafHash)}. */
  public Bytes32 commitment(Bytes32 salt, Address oracle, Bytes32 verdictHash, Bytes32 leafHash) {
    return digest(input.clear().raw(salt).raw(oracle).raw(verdictHash).raw(leafHash));
  }

  private Bytes32 digest(Bytes bytes) {
    bytes.feed(sha256);
    try {
      sha256.digest(output, 0, output.length);
    } catch (DigestException e) {
      throw new IllegalStateException("SHA-256 has 32 bytes", e);
    }
    return Bytes32.of(output);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
