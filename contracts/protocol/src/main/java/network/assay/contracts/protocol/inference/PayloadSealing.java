package network.assay.contracts.protocol.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hpke;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;

/** End-to-end encryption between a consumer and an enclave. */
public final class PayloadSealing {
  public static final int NONCE_BYTES = 12;

  /** From this rules version on, a payload is sealed together with a secret scope. */
  public static final int SCOPED_RULES_VERSION = 5;

  private static final int TAG_BITS = 128;

  private PayloadSealing() {}

  /** Encrypts a payload to an enclave's key, for one request id. */
  public static byte[] seal(Bytes32 sealKey, Bytes32 request, Payload payload) {
    return Hpke.seal(sealKey, info(request), payload.toBytes());
  }

  public static Payload open(Bytes32 sealSecret, Bytes32 request, byte[] sealed) {
    return Payload.parse(
        Hpke.open(sealSecret, info(request), sealed, "a payload sealed to this enclave"));
  }

  /**
   * Encrypts a delta, output or transcript with a key that follows from the payload's secret salt.
   *
   * @param nonce {@link #NONCE_BYTES} random bytes
   */
  public static byte[] sealReply(Payload payload, byte[] nonce, byte[] plaintext) {
    return Bytes.start()
        .raw(nonce)
        .raw(apply(Cipher.ENCRYPT_MODE, payload, nonce, plaintext))
        .toArray();
  }

  public static byte[] openReply(Payload payload, byte[] sealed) {
    if (sealed.length < NONCE_BYTES) {
      throw new ProtocolException("TRUNCATED", "at least 12 bytes", sealed.length);
    }
    return apply(
        Cipher.DECRYPT_MODE,
        payload,
        Arrays.copyOf(sealed, NONCE_BYTES),
        Arrays.copyOfRange(sealed, NONCE_BYTES, sealed.length));
  }

  private static byte[] info(Bytes32 request) {
    return Bytes.start().utf8("assay/inference/payload/v1").raw(request).toArray();
  }

  private static byte[] apply(int mode, Payload payload, byte[] nonce, byte[] input) {
    Bytes32 key = Keccak.hash("assay/inference/reply/v1".getBytes(UTF_8), payload.salt().toArray());
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          mode, new SecretKeySpec(key.toArray(), "AES"), new GCMParameterSpec(TAG_BITS, nonce));
      return cipher.doFinal(input);
    } catch (GeneralSecurityException e) {
      throw new ProtocolException(
          "UNSEALING_FAILED", "a reply sealed for this request", String.valueOf(e.getMessage()));
    }
  }
}
