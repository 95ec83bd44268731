package network.assay.contracts.protocol;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.math.ec.ECAlgorithms;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/**
 * ECDSA on secp256k1, compatible with the EVM's {@code ecrecover}. Signatures are deterministic
 * (RFC 6979) and have a low s. Key recovery follows SEC 1, 4.1.6.
 */
public final class Secp256k1 {
  private static final X9ECParameters CURVE = CustomNamedCurves.getByName("secp256k1");
  private static final ECDomainParameters DOMAIN = new ECDomainParameters(CURVE);
  private static final BigInteger PRIME = CURVE.getCurve().getField().getCharacteristic();

  public static final BigInteger ORDER = CURVE.getN();

  private static final BigInteger HALF_ORDER = ORDER.shiftRight(1);
  private static final Optional<CurveLibrary> LIBRARY = CurveLibrary.find();

  private Secp256k1() {}

  /** A signing key. Its text form never shows the secret. */
  public static final class PrivateKey {
    private final BigInteger secret;
    private final Address address;

    private PrivateKey(BigInteger secret) {
      this.secret = secret;
      this.address = addressOf(new FixedPointCombMultiplier().multiply(CURVE.getG(), secret));
    }

    public static PrivateKey of(byte[] secret) {
      BigInteger value = new BigInteger(1, secret);
      if (secret.length != 32 || value.signum() == 0 || value.compareTo(ORDER) >= 0) {
        throw new ProtocolException(
            "INVALID_KEY", "32 bytes below the group order", secret.length + " bytes");
      }
      return new PrivateKey(value);
    }

    public Address address() {
      return address;
    }

    public byte[] secretBytes() {
      return Bytes.start().u256(secret).toArray();
    }

    public Signature sign(Bytes32 digest) {
      byte[] compact =
          LIBRARY.isPresent()
              ? LIBRARY.get().sign(digest.toArray(), secretBytes())
              : signInJava(digest);
      BigInteger r = new BigInteger(1, compact, 0, 32);
      BigInteger s = new BigInteger(1, compact, 32, 32);
      for (int v = 27; v <= 28; v++) {
        Optional<Address> signerAddress = recoverRaw(digest, r, s, v);
        if (signerAddress.isPresent() && signerAddress.get().equals(address)) {
          return Signature.of(r, s, v);
        }
      }
      throw new IllegalStateException("own signature does not recover to " + address);
    }

    private byte[] signInJava(Bytes32 digest) {
      ECDSASigner signer = new ECDSASigner(new HMacDSAKCalculator(new SHA256Digest()));
      signer.init(true, new ECPrivateKeyParameters(secret, DOMAIN));
      BigInteger[] rs = signer.generateSignature(digest.toArray());
      BigInteger s = rs[1].compareTo(HALF_ORDER) > 0 ? ORDER.subtract(rs[1]) : rs[1];
      return Bytes.start().u256(rs[0]).u256(s).toArray();
    }

    @Override
    public String toString() {
      return "PrivateKey(" + address + ")";
    }
  }

  /**
   * Recovers the signer's address. Returns empty if r or s is out of range, s is high, or r is not
   * on the curve.
   */
  public static Optional<Address> recover(Bytes32 digest, Signature signature) {
    if (signature.s().compareTo(HALF_ORDER) > 0) {
      return Optional.empty();
    }
    return recoverRaw(digest, signature.r(), signature.s(), signature.v());
  }

  /**
   * Recovers the signer like the precompile at 0x01, which accepts a high s. Use it only for the
   * normalised signatures of a quorum.
   */
  public static Optional<Address> recoverRaw(Bytes32 digest, BigInteger r, BigInteger s, int v) {
    if (r.signum() <= 0 || s.signum() <= 0 || r.compareTo(ORDER) >= 0 || s.compareTo(ORDER) >= 0) {
      return Optional.empty();
    }
    if (LIBRARY.isPresent()) {
      byte[] compact = Bytes.start().u256(r).u256(s).toArray();
      return LIBRARY.get().recover(digest.toArray(), compact, v - 27).map(Secp256k1::addressOf);
    }
    return recoverInJava(digest, r, s, v);
  }

  private static Optional<Address> recoverInJava(
      Bytes32 digest, BigInteger r, BigInteger s, int v) {
    if (r.compareTo(PRIME) >= 0) {
      return Optional.empty();
    }
    byte[] compressed = Bytes.start().u8(v == 27 ? 2 : 3).u256(r).toArray();
    ECPoint point;
    try {
      point = CURVE.getCurve().decodePoint(compressed);
    } catch (IllegalArgumentException notOnCurve) {
      return Optional.empty();
    }
    BigInteger rInverse = r.modInverse(ORDER);
    BigInteger e = digest.toUnsigned().mod(ORDER);
    ECPoint q =
        ECAlgorithms.sumOfTwoMultiplies(
            CURVE.getG(),
            ORDER.subtract(e).multiply(rInverse).mod(ORDER),
            point,
            s.multiply(rInverse).mod(ORDER));
    return q.isInfinity() ? Optional.empty() : Optional.of(addressOf(q));
  }

  private static Address addressOf(ECPoint point) {
    byte[] encoded = point.normalize().getEncoded(false);
    return addressOf(Arrays.copyOfRange(encoded, 1, encoded.length));
  }

  private static Address addressOf(byte[] publicKey) {
    return Address.of(Keccak.hash(publicKey).toArray(), 12);
  }
}
