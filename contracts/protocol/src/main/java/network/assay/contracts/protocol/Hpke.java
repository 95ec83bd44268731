package network.assay.contracts.protocol;

import java.util.Arrays;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.hpke.HPKEContextWithEncapsulation;
import org.bouncycastle.crypto.params.X25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.X25519PublicKeyParameters;

/**
 * HPKE (RFC 9180) in base mode with DHKEM(X25519, HKDF-SHA256), HKDF-SHA256 and AES-256-GCM,
 * without associated data. A blob is {@code enc(32) ‖ ct}, and {@code info} states its purpose.
 */
public final class Hpke {
  private static final int ENC_BYTES = 32;

  /** The bytes that encryption adds to the plaintext: the encapsulated key and the tag. */
  public static final int OVERHEAD_BYTES = ENC_BYTES + 16;

  private static final byte[] NO_AAD = new byte[0];

  private Hpke() {}

  private static HPKE suite() {
    return new HPKE(
        HPKE.mode_base, HPKE.kem_X25519_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_AES_GCM256);
  }

  public static byte[] seal(Bytes32 publicKey, byte[] info, byte[] plaintext) {
    try {
      HPKEContextWithEncapsulation context =
          suite().setupBaseS(new X25519PublicKeyParameters(publicKey.toArray(), 0), info);
      return Bytes.start()
          .raw(context.getEncapsulation())
          .raw(context.seal(NO_AAD, plaintext))
          .toArray();
    } catch (InvalidCipherTextException | RuntimeException e) {
      throw new ProtocolException(
          "SEALING_FAILED", "a usable X25519 key", String.valueOf(e.getMessage()));
    }
  }

  /**
   * Decrypts an untrusted blob.
   *
   * @param want a description of the expected blob, for the error message
   */
  public static byte[] open(Bytes32 secret, byte[] info, byte[] blob, String want) {
    if (blob.length <= ENC_BYTES) {
      throw new ProtocolException("TRUNCATED", "more than 32 bytes", blob.length);
    }
    X25519PrivateKeyParameters key = new X25519PrivateKeyParameters(secret.toArray(), 0);
    try {
      return suite()
          .setupBaseR(
              Arrays.copyOf(blob, ENC_BYTES),
              new AsymmetricCipherKeyPair(key.generatePublicKey(), key),
              info)
          .open(NO_AAD, Arrays.copyOfRange(blob, ENC_BYTES, blob.length));
    } catch (InvalidCipherTextException | RuntimeException e) {
      throw new ProtocolException("UNSEALING_FAILED", want, String.valueOf(e.getMessage()));
    }
  }
}
