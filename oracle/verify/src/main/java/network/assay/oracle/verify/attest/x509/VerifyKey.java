package network.assay.oracle.verify.attest.x509;

import com.google.errorprone.annotations.CheckReturnValue;
import java.math.BigInteger;
import java.security.MessageDigest;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Hashes;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA384Digest;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.crypto.engines.RSAEngine;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.crypto.signers.PSSSigner;
import org.bouncycastle.crypto.signers.RSADigestSigner;

/** A thread-safe public key that verifies signatures: ECDSA, RSA or Ed25519. */
public sealed interface VerifyKey permits EcKey, VerifyKey.Rsa, VerifyKey.Ed25519 {

  /**
   * Verifies a signature over the range {@code [from, to)} of the data. Returns false if the
   * algorithm does not match the key type or the signature is malformed.
   *
   * @param signature DER for ECDSA, as certificates carry it; see {@link EcKey} for raw r ‖ s
   */
  @CheckReturnValue
  boolean verifies(SignatureAlgorithm algorithm, byte[] data, int from, int to, byte[] signature);

  @CheckReturnValue
  default boolean verifies(SignatureAlgorithm algorithm, byte[] data, byte[] signature) {
    return verifies(algorithm, data, 0, data.length, signature);
  }

  /** Returns the key type for messages, such as "P-256" or "RSA-4096". */
  String kind();

  /**
   * Parses a public key from a DER SubjectPublicKeyInfo.
   *
   * @throws AttestException unless it is a valid P-256, P-384 or P-521 key, or an RSA key of 2048
   *     to 8192 bits
   */
  static VerifyKey ofSpki(byte[] spki) {
    Der outer = Der.of(spki);
    Der info = outer.sequence();
    outer.end();
    Der algorithm = info.sequence();
    String oid = algorithm.oid();
    byte[] key = info.bits();
    info.end();
    return switch (oid) {
      case "1.2.840.10045.2.1" -> {
        String curve = algorithm.oid();
        algorithm.end();
        yield EcKey.of(curve, key);
      }
      case "1.2.840.113549.1.1.1", "1.2.840.113549.1.1.10" -> rsa(key);
      default -> throw new AttestException("KEY_ALGORITHM", oid, "elliptic curve or RSA");
    };
  }

  private static VerifyKey rsa(byte[] key) {
    Der outer = Der.of(key);
    Der numbers = outer.sequence();
    outer.end();
    Rsa rsa = Rsa.of(numbers.integer(1025), numbers.integer(9));
    numbers.end();
    return rsa;
  }

  /** An RSA key that verifies PKCS #1 v1.5 and PSS signatures (RFC 8017). */
  final class Rsa implements VerifyKey {
    private final RSAKeyParameters key;

    private Rsa(RSAKeyParameters key) {
      this.key = key;
    }

    /** Creates a key from an odd modulus of 2048 to 8192 bits and a small odd exponent. */
    public static Rsa of(BigInteger modulus, BigInteger exponent) {
      int bits = modulus.signum() > 0 ? modulus.bitLength() : 0;
      boolean sane = bits >= 2048 && bits <= 8192 && modulus.testBit(0);
      boolean small = exponent.signum() > 0 && exponent.bitLength() <= 33 && exponent.testBit(0);
      if (!sane || !small || exponent.equals(BigInteger.ONE)) {
        throw new AttestException(
            "RSA_KEY", bits + " bits", "2048 to 8192 bits, odd, with a small odd exponent");
      }
      return new Rsa(new RSAKeyParameters(false, modulus, exponent, true));
    }

    @Override
    public String kind() {
      return "RSA-" + key.getModulus().bitLength();
    }

    @Override
    public boolean verifies(
        SignatureAlgorithm algorithm, byte[] data, int from, int to, byte[] signature) {
      if (signature.length != (key.getModulus().bitLength() + 7) / 8) {
        return false;
      }
      return switch (algorithm.kind()) {
        case ECDSA -> false;
        case PKCS1 -> pkcs1(algorithm, data, from, to, signature);
        case PSS -> pss(algorithm, data, from, to, signature);
      };
    }

    private boolean pkcs1(
        SignatureAlgorithm algorithm, byte[] data, int from, int to, byte[] signature) {
      RSADigestSigner signer = new RSADigestSigner(digest(algorithm));
      signer.init(false, key);
      signer.update(data, from, to - from);
      return signer.verifySignature(signature);
    }

    private boolean pss(
        SignatureAlgorithm algorithm, byte[] data, int from, int to, byte[] signature) {
      Digest digest = digest(algorithm);
      PSSSigner signer = new PSSSigner(new RSAEngine(), digest, digest.getDigestSize());
      signer.init(false, key);
      signer.update(data, from, to - from);
      return signer.verifySignature(signature);
    }

    /**
     * Verifies a PSS signature with the maximum salt length, which TPMs use outside FIPS mode.
     * {@link #verifies} requires a salt as long as the hash.
     */
    @CheckReturnValue
    public boolean verifiesLongestSalt(
        SignatureAlgorithm algorithm, byte[] data, byte[] signature) {
      int bytes = (key.getModulus().bitLength() + 7) / 8;
      if (algorithm.kind() != SignatureAlgorithm.Kind.PSS || signature.length != bytes) {
        return false;
      }
      Digest digest = digest(algorithm);
      int encoded = (key.getModulus().bitLength() + 6) / 8;
      PSSSigner signer =
          new PSSSigner(new RSAEngine(), digest, encoded - digest.getDigestSize() - 2);
      signer.init(false, key);
      signer.update(data, 0, data.length);
      return signer.verifySignature(signature);
    }

    private static Digest digest(SignatureAlgorithm algorithm) {
      return switch (algorithm.hash()) {
        case "SHA-256" -> new SHA256Digest();
        case "SHA-384" -> new SHA384Digest();
        default -> new SHA512Digest();
      };
    }
  }

  /** An Ed25519 key (RFC 8032), for signed attestation tokens. Certificates cannot use it. */
  final class Ed25519 implements VerifyKey {
    private static final int SIGNATURE_BYTES = 64;
    private final Ed25519PublicKeyParameters key;

    private Ed25519(Ed25519PublicKeyParameters key) {
      this.key = key;
    }

    /**
     * Creates a key from its 32-byte encoding.
     *
     * @throws AttestException if the bytes are not a valid curve point
     */
    public static Ed25519 of(byte[] raw) {
      try {
        if (raw.length == Ed25519PublicKeyParameters.KEY_SIZE) {
          return new Ed25519(new Ed25519PublicKeyParameters(raw, 0));
        }
      } catch (IllegalArgumentException e) {
        // Reported by the exception below.
      }
      throw new AttestException("ED25519_KEY", raw.length + " bytes", "32 bytes of a point");
    }

    @Override
    public String kind() {
      return "Ed25519";
    }

    /** Returns false, because no {@link SignatureAlgorithm} applies to an Ed25519 key. */
    @Override
    public boolean verifies(
        SignatureAlgorithm algorithm, byte[] data, int from, int to, byte[] signature) {
      return false;
    }

    @CheckReturnValue
    public boolean verifies(byte[] data, byte[] signature) {
      if (signature.length != SIGNATURE_BYTES) {
        return false;
      }
      Ed25519Signer signer = new Ed25519Signer();
      signer.init(false, key);
      signer.update(data, 0, data.length);
      return signer.verifySignature(signature);
    }
  }

  static byte[] hash(SignatureAlgorithm algorithm, byte[] data, int from, int to) {
    MessageDigest digest = Hashes.messageDigest(algorithm.hash());
    digest.update(data, from, to - from);
    return digest.digest();
  }
}
