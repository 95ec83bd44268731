package network.assay.contracts.protocol.inference.internal;

import java.util.Arrays;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hpke;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.Payload;

/**
 * A payload with the secret that names its consumer's prompt cache. The secret is not part of the
 * payload, so no receipt reveals it.
 */
public record ScopedPayload(Bytes32 secret, Payload payload) {
  /** Encrypts both to an enclave's key, for one request id. */
  public byte[] seal(Bytes32 sealKey, Bytes32 request) {
    byte[] plain = Bytes.start().raw(secret).raw(payload.toBytes()).toArray();
    return Hpke.seal(sealKey, info(request), plain);
  }

  public static ScopedPayload open(Bytes32 sealSecret, Bytes32 request, byte[] sealed) {
    byte[] plain = Hpke.open(sealSecret, info(request), sealed, "a payload sealed to this enclave");
    if (plain.length < Bytes32.SIZE) {
      throw new ProtocolException("TRUNCATED", "a scope of 32 bytes", plain.length);
    }
    return new ScopedPayload(
        Bytes32.of(plain, 0), Payload.parse(Arrays.copyOfRange(plain, Bytes32.SIZE, plain.length)));
  }

  private static byte[] info(Bytes32 request) {
    return Bytes.start().utf8("assay/inference/payload/v2").raw(request).toArray();
  }
}
