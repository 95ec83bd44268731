package network.assay.oracle.tools.attest;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.x509.Pem;

/**
 * Extracts evidence from the containers that runtimes use: Open Enclave's header before a quote
 * (EGo, MarbleRun), and TLS certificates with the evidence in an extension (Gramine, dstack, and
 * TCG's tagged evidence). The extracted evidence is untrusted and must still be verified.
 */
final class Containers {
  private static final int OE_HEADER_BYTES = 16;
  private static final int EVIDENCE_BYTES_MIN = 400;
  private static final int CERTIFICATE_BYTES_MAX = 256 << 10;
  private static final int CERTIFICATES_MAX = 8;
  private static final int FOUND_MAX = 8;
  private static final int OCTET_STRING = 0x04;
  private static final int CBOR_TAG = 0xd9;
  private static final int CBOR_BYTES = 0x59;
  private static final int CBOR_HEAD = 16;

  private Containers() {}

  /** Returns the container's contents, or an empty list if the bytes are not a container. */
  static List<byte[]> contents(byte[] raw) {
    if (openEnclave(raw)) {
      return List.of(Arrays.copyOfRange(raw, OE_HEADER_BYTES, raw.length));
    }
    boolean der = raw.length > EVIDENCE_BYTES_MIN && raw[0] == 0x30 && (raw[1] & 0xff) == 0x82;
    boolean pem = raw.length > EVIDENCE_BYTES_MIN && raw[0] == '-' && raw[1] == '-';
    if ((!der && !pem) || raw.length > CERTIFICATE_BYTES_MAX) {
      return List.of();
    }
    List<byte[]> found = new ArrayList<>();
    try {
      for (byte[] certificate : Pem.certificates(raw, CERTIFICATES_MAX)) {
        extensions(certificate, found);
      }
    } catch (AttestException e) {
      return List.of();
    }
    return found;
  }

  /**
   * Returns whether the bytes begin with Open Enclave's header. The header has three little-endian
   * fields: version 1 (4 bytes), type 2 for a quote (4 bytes), and the body's length (8 bytes).
   */
  private static boolean openEnclave(byte[] raw) {
    if (raw.length < OE_HEADER_BYTES + EVIDENCE_BYTES_MIN) {
      return false;
    }
    ByteBuffer header = ByteBuffer.wrap(raw).order(ByteOrder.LITTLE_ENDIAN);
    return header.getInt() == 1
        && header.getInt() == 2
        && header.getLong() == raw.length - OE_HEADER_BYTES;
  }

  /** Collects the DER octet strings that are long enough to be evidence, including nested ones. */
  private static void extensions(byte[] der, List<byte[]> into) {
    for (int at = 0; at + 4 < der.length && into.size() < FOUND_MAX; at++) {
      if (der[at] != OCTET_STRING || (der[at + 1] & 0xff) != 0x82) {
        continue;
      }
      int length = (der[at + 2] & 0xff) << 8 | (der[at + 3] & 0xff);
      if (length >= EVIDENCE_BYTES_MIN && at + 4 + length <= der.length) {
        into.add(tagged(Arrays.copyOfRange(der, at + 4, at + 4 + length)));
      }
    }
  }

  /**
   * Extracts the evidence from TCG's tagged format, or returns any other value unchanged. The
   * format is CBOR: a tag, then an array whose first byte string is the evidence.
   */
  private static byte[] tagged(byte[] value) {
    if ((value[0] & 0xff) != CBOR_TAG) {
      return value;
    }
    for (int at = 1; at < CBOR_HEAD; at++) {
      int length = (value[at + 1] & 0xff) << 8 | (value[at + 2] & 0xff);
      boolean bytes = value[at] == CBOR_BYTES && length >= EVIDENCE_BYTES_MIN;
      if (bytes && at + 3 + length <= value.length) {
        return Arrays.copyOfRange(value, at + 3, at + 3 + length);
      }
    }
    return value;
  }
}
