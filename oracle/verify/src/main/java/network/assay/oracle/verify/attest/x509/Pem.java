package network.assay.oracle.verify.attest.x509;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import network.assay.oracle.verify.attest.AttestException;

/**
 * A strict PEM parser (RFC 7468). All blocks must have the same label, such as CERTIFICATE. Only
 * white space and NUL bytes may appear between blocks.
 */
public final class Pem {
  private static final byte[] DASHES = "-----".getBytes(StandardCharsets.US_ASCII);

  private Pem() {}

  /** Returns the DER encoding of each certificate in PEM or concatenated DER input. */
  public static List<byte[]> certificates(byte[] pemOrDer, int countMax) {
    return blocks(pemOrDer, "CERTIFICATE", countMax);
  }

  /** Returns the DER encoding of the single revocation list in PEM or DER input. */
  public static byte[] crl(byte[] pemOrDer) {
    List<byte[]> blocks = blocks(pemOrDer, "X509 CRL", 1);
    if (blocks.isEmpty()) {
      throw new AttestException("PEM", "nothing", "one X509 CRL");
    }
    return blocks.get(0);
  }

  /**
   * Decodes the PEM blocks with the given label. Input that starts with a DER sequence is split
   * into its top-level elements instead.
   *
   * @throws AttestException if there are over {@code countMax} blocks, other labels or stray text
   */
  public static List<byte[]> blocks(byte[] pemOrDer, String label, int countMax) {
    if (pemOrDer.length > 0 && pemOrDer[0] == Der.SEQUENCE) {
      return elements(pemOrDer, countMax);
    }
    byte[] begin = ("-----BEGIN " + label + "-----").getBytes(StandardCharsets.US_ASCII);
    byte[] end = ("-----END " + label + "-----").getBytes(StandardCharsets.US_ASCII);
    List<byte[]> found = new ArrayList<>();
    int at = blank(pemOrDer, 0);
    while (at < pemOrDer.length) {
      if (!startsWith(pemOrDer, at, begin)) {
        throw new AttestException("PEM", "other text at byte " + at, "BEGIN " + label);
      }
      int from = at + begin.length;
      int to = indexOf(pemOrDer, from, DASHES);
      if (to < 0 || !startsWith(pemOrDer, to, end)) {
        throw new AttestException("PEM", "no end of the block at byte " + at, "END " + label);
      }
      if (found.size() == countMax) {
        throw new AttestException("PEM", "more blocks", "at most " + countMax);
      }
      found.add(decode(pemOrDer, from, to));
      at = blank(pemOrDer, to + end.length);
    }
    return found;
  }

  private static List<byte[]> elements(byte[] der, int countMax) {
    List<byte[]> found = new ArrayList<>();
    Der all = Der.of(der);
    while (!all.atEnd()) {
      if (found.size() == countMax) {
        throw new AttestException("DER", "more elements", "at most " + countMax);
      }
      found.add(all.sequence().element());
    }
    return found;
  }

  private static byte[] decode(byte[] text, int from, int to) {
    byte[] packed = new byte[to - from];
    int length = 0;
    for (int i = from; i < to; i++) {
      if (!isBlank(text[i])) {
        packed[length++] = text[i];
      }
    }
    try {
      return Base64.getDecoder().decode(Arrays.copyOf(packed, length));
    } catch (IllegalArgumentException e) {
      throw new AttestException("PEM", "text that is no base64", "base64");
    }
  }

  private static int blank(byte[] text, int from) {
    int at = from;
    while (at < text.length && (isBlank(text[at]) || text[at] == 0)) {
      at++;
    }
    return at;
  }

  private static boolean isBlank(byte c) {
    return c == '\n' || c == '\r' || c == ' ' || c == '\t';
  }

  private static boolean startsWith(byte[] text, int at, byte[] start) {
    return text.length - at >= start.length
        && Arrays.equals(text, at, at + start.length, start, 0, start.length);
  }

  private static int indexOf(byte[] text, int from, byte[] what) {
    for (int i = from; i <= text.length - what.length; i++) {
      if (startsWith(text, i, what)) {
        return i;
      }
    }
    return -1;
  }
}
