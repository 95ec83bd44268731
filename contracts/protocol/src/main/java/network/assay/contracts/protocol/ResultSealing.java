package network.assay.contracts.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.SecureRandom;
import java.util.Base64;
import org.bouncycastle.crypto.params.X25519PrivateKeyParameters;

/**
 * Encrypts a result to the Order's one-time key with HPKE (RFC 9180) in base mode: DHKEM(X25519,
 * HKDF-SHA256), HKDF-SHA256 and AES-256-GCM. A blob is {@code enc(32) ‖ ct}.
 */
public final class ResultSealing {
  /** The bytes that encryption adds to the plaintext: the encapsulated key and the tag. */
  public static final int OVERHEAD_BYTES = Hpke.OVERHEAD_BYTES;

  /** The prefix that distinguishes an encrypted log line from the job's plain output. */
  private static final String SEALED_LINE = "sealed:";

  private ResultSealing() {}

  private static byte[] info(long jobId, Bytes32 specHash) {
    return Bytes.start().utf8("assay/result/v1").u64(jobId).raw(specHash).toArray();
  }

  private static byte[] lineInfo(Bytes32 specHash) {
    return Bytes.start().utf8("assay/log/v1").raw(specHash).toArray();
  }

  /** The public key (Order.resultKey) of a 32-byte X25519 secret. */
  public static Bytes32 publicKey(Bytes32 secret) {
    return Bytes32.of(
        new X25519PrivateKeyParameters(secret.toArray(), 0).generatePublicKey().getEncoded());
  }

  public static Bytes32 newSecret(SecureRandom random) {
    return Bytes32.of(new X25519PrivateKeyParameters(random).getEncoded());
  }

  public static byte[] seal(Bytes32 resultKey, long jobId, Bytes32 specHash, byte[] plaintext) {
    return Hpke.seal(resultKey, info(jobId, specHash), plaintext);
  }

  /** Decrypts a blob, which must have been encrypted for this key, job and specification. */
  public static byte[] open(Bytes32 secret, long jobId, Bytes32 specHash, byte[] blob) {
    return Hpke.open(secret, info(jobId, specHash), blob, "a blob sealed to this key and job");
  }

  /** Encrypts a line of a container's live log. The output is about 4/3 as long, plus 71 bytes. */
  public static String sealLine(Bytes32 resultKey, Bytes32 specHash, String line) {
    byte[] blob = Hpke.seal(resultKey, lineInfo(specHash), line.getBytes(UTF_8));
    return SEALED_LINE + Base64.getEncoder().withoutPadding().encodeToString(blob);
  }

  /** Decrypts a log line, or returns it unchanged if it is not encrypted to this key. */
  public static String openLine(Bytes32 secret, Bytes32 specHash, String line) {
    if (!line.startsWith(SEALED_LINE)) {
      return line;
    }
    try {
      byte[] blob = Base64.getDecoder().decode(line.substring(SEALED_LINE.length()));
      return new String(Hpke.open(secret, lineInfo(specHash), blob, "a sealed line"), UTF_8);
    } catch (IllegalArgumentException | ProtocolException e) {
      return line;
    }
  }
}
