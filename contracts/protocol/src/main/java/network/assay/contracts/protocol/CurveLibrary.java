package network.assay.contracts.protocol;

import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/**
 * A faster secp256k1 implementation, registered in {@code META-INF/services}. Bouncy Castle is used
 * if none is registered or it cannot load on this machine. Results must match Bouncy Castle's bit
 * for bit, because the oracles' consensus depends on them.
 */
public interface CurveLibrary {
  /**
   * Recovers the signer's public key as 64 bytes {@code x‖y}, or returns empty if no key matches.
   *
   * @param compact {@code r‖s}, both from 1 to the group order − 1; s may be in the upper half
   * @param recoveryId 0 or 1: whether y of the signature's point is odd
   */
  Optional<byte[]> recover(byte[] digest, byte[] compact, int recoveryId);

  /** Signs deterministically (RFC 6979, SHA-256) and returns {@code r‖s} with a low s. */
  byte[] sign(byte[] digest, byte[] secret);

  /** Returns the first registered implementation, or empty if there is none or it cannot load. */
  static Optional<CurveLibrary> find() {
    try {
      return ServiceLoader.load(CurveLibrary.class, CurveLibrary.class.getClassLoader())
          .findFirst();
    } catch (ServiceConfigurationError | LinkageError notForThisMachine) {
      return Optional.empty();
    }
  }
}
