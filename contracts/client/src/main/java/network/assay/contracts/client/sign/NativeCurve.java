package network.assay.contracts.client.sign;

import fr.acinq.secp256k1.Secp256k1;
import fr.acinq.secp256k1.Secp256k1Exception;
import java.util.Arrays;
import java.util.Optional;
import network.assay.contracts.protocol.CurveLibrary;

/**
 * Binds Bitcoin Core's libsecp256k1, for Linux on x86-64 and arm64. Compared with the Java code, it
 * verifies three times as fast, and signs fifteen times as fast and in constant time.
 */
public final class NativeCurve implements CurveLibrary {
  private static final int KEY_SIZE = 65;

  private final Secp256k1 library;

  /** Loads the native library, and throws if it does not run on this machine. */
  public NativeCurve() {
    library = Secp256k1.get();
  }

  @Override
  public Optional<byte[]> recover(byte[] digest, byte[] compact, int recoveryId) {
    try {
      byte[] key = library.ecdsaRecover(compact, digest, recoveryId);
      return Optional.of(Arrays.copyOfRange(key, 1, KEY_SIZE));
    } catch (Secp256k1Exception noSuchKey) {
      return Optional.empty();
    }
  }

  @Override
  public byte[] sign(byte[] digest, byte[] secret) {
    return library.sign(digest, secret, null);
  }
}
