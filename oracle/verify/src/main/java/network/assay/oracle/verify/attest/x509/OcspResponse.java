package network.assay.oracle.verify.attest.x509;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Hashes;
import org.jspecify.annotations.Nullable;

/**
 * A parsed OCSP response (RFC 6960). Parsing implies no trust: {@link #judge} checks the signer,
 * the certificate that the response covers, and the validity period.
 */
public final class OcspResponse {
  /** A response's size limit. A response that includes a responder's certificate has about 2 kB. */
  public static final int BYTES_MAX = 64 << 10;

  /** The extended key usage of a delegated OCSP responder. */
  public static final String OCSP_SIGNING = "1.3.6.1.5.5.7.3.9";

  /** The validity period of a response that has no nextUpdate. */
  public static final Duration WITHOUT_END = Duration.ofDays(1);

  private static final String BASIC = "1.3.6.1.5.5.7.48.1.1";
  private static final String NONCE = "1.3.6.1.5.5.7.48.1.2";
  private static final int ANSWERS_MAX = 32;
  private static final int CERTIFICATES_MAX = 4;
  private static final int EXTENSIONS_MAX = 16;
  private static final String[] STATUSES = {
    "successful",
    "malformedRequest",
    "internalError",
    "tryLater",
    "4",
    "sigRequired",
    "unauthorized"
  };

  public enum Status {
    /** The response is validly signed and current, and the certificate is not revoked. */
    GOOD,
    /** The response is validly signed, and the certificate is revoked. */
    REVOKED,
    /** The response is validly signed, but the responder does not know the certificate. */
    UNKNOWN,
    /** The response is validly signed but has expired. */
    STALE,
    /** The response is validly signed but not yet valid. */
    NOT_YET,
    /** The response covers only other certificates. */
    OTHER_CERTIFICATE,
    /** Neither the issuer nor one of its delegated responders signed the response. */
    UNTRUSTED,
    /** The response does not contain the request's nonce. */
    NONCE_MISMATCH,
    /** The responder refused to answer. */
    REFUSED
  }

  /**
   * The result of checking a response, with the actual and expected values for error messages.
   *
   * @param until the response's expiry if the status is GOOD, otherwise the time of the check
   */
  public record Answer(Status status, String got, String want, Instant until) {}

  /** A SingleResponse: the status of one certificate. */
  private record Single(
      String hash,
      byte[] nameHash,
      byte[] keyHash,
      BigInteger serial,
      int status,
      String revoked,
      Instant thisUpdate,
      @Nullable Instant nextUpdate) {}

  private final byte[] basic;
  private final int responseStatus;
  private final List<Single> singles = new ArrayList<>();
  private final List<Cert> certificates = new ArrayList<>();
  private @Nullable SignatureAlgorithm algorithm;
  private byte[] signature = {};
  private byte[] responderId = {};
  private byte @Nullable [] nonce;
  private int signedFrom;
  private int signedTo;

  private OcspResponse(byte[] der) {
    Der outer = Der.of(der);
    Der response = outer.sequence();
    outer.end();
    responseStatus = response.smallInteger(Der.ENUMERATED);
    if (response.atEnd()) {
      basic = new byte[0];
      return;
    }
    Der wrapped = response.read(0xa0).sequence();
    response.end();
    String type = wrapped.oid();
    if (!type.equals(BASIC)) {
      throw new AttestException("OCSP_TYPE", type, "a basic response");
    }
    basic = wrapped.octets();
    wrapped.end();
    readBasic();
  }

  /**
   * Parses exactly one DER response.
   *
   * @throws AttestException if it is malformed
   */
  public static OcspResponse parse(byte[] der) {
    if (der.length > BYTES_MAX) {
      throw new AttestException("OCSP_SIZE", der.length + " bytes", "at most " + BYTES_MAX);
    }
    return new OcspResponse(der);
  }

  /** Returns whether the bytes start like an OCSP response, without validating the rest. */
  public static boolean looksLike(byte[] der) {
    try {
      return der.length > 4
          && der.length <= BYTES_MAX
          && Der.of(der).sequence().peek() == Der.ENUMERATED;
    } catch (AttestException e) {
      return false;
    }
  }

  /** Returns the serial numbers that the response covers, in lower-case hex. */
  public List<String> serials() {
    return singles.stream().map(single -> single.serial().toString(16)).toList();
  }

  private void readBasic() {
    Der outer = Der.of(basic);
    Der response = outer.sequence();
    outer.end();
    Der data = response.sequence();
    signedFrom = data.headerAt();
    signedTo = data.endAt();
    algorithm = SignatureAlgorithm.of(response.sequence());
    signature = response.bits();
    if (!response.atEnd()) {
      Der list = response.read(0xa0).sequence();
      while (!list.atEnd()) {
        if (certificates.size() == CERTIFICATES_MAX) {
          throw new AttestException("OCSP_CERTIFICATES", "more", "at most " + CERTIFICATES_MAX);
        }
        certificates.add(Cert.parse(list.sequence().element()));
      }
    }
    response.end();
    readData(data);
  }

  private void readData(Der data) {
    if (data.peek() == 0xa0) {
      throw new AttestException("OCSP_VERSION", "a version that is named", "v1, which is not");
    }
    if (data.peek() != 0xa1 && data.peek() != 0xa2) {
      throw new AttestException("OCSP_RESPONDER", "tag " + data.peek(), "a name or a key's hash");
    }
    responderId = data.any().contents();
    time(data);
    Der answers = data.sequence();
    while (!answers.atEnd()) {
      if (singles.size() == ANSWERS_MAX) {
        throw new AttestException("OCSP_ANSWERS", "more", "at most " + ANSWERS_MAX);
      }
      singles.add(single(answers.sequence()));
    }
    if (!data.atEnd()) {
      readExtensions(data.read(0xa1).sequence());
    }
    data.end();
  }

  private static Single single(Der answer) {
    Der id = answer.sequence();
    Der algorithm = id.sequence();
    String hash = algorithm.oid();
    if (!algorithm.atEnd()) {
      algorithm.read(Der.NULL).end();
    }
    algorithm.end();
    byte[] nameHash = id.octets();
    byte[] keyHash = id.octets();
    BigInteger serial = id.integer(21);
    id.end();
    Der status = answer.any();
    String revoked = "";
    if (status.tag() == 0xa1) {
      revoked = "since " + time(status);
    } else if (status.tag() != 0x80 && status.tag() != 0x82) {
      throw new AttestException("OCSP_STATUS", "tag " + status.tag(), "good, revoked or unknown");
    } else {
      status.end();
    }
    Instant thisUpdate = time(answer);
    @Nullable Instant nextUpdate = null;
    if (answer.peek() == 0xa0) {
      Der next = answer.any();
      nextUpdate = time(next);
      next.end();
    }
    if (answer.peek() == 0xa1) {
      refuseCritical(answer.any().sequence());
    }
    answer.end();
    return new Single(
        hash, nameHash, keyHash, serial, status.tag(), revoked, thisUpdate, nextUpdate);
  }

  private static Instant time(Der from) {
    if (from.peek() != Der.GENERALIZED_TIME) {
      throw new AttestException("OCSP_TIME", "tag " + from.peek(), "a GeneralizedTime");
    }
    return X509Time.read(from);
  }

  private static void refuseCritical(Der extensions) {
    for (int i = 0; !extensions.atEnd(); i++) {
      Der extension = extensions.sequence();
      String oid = extension.oid();
      if (i == EXTENSIONS_MAX || (extension.peek() == Der.BOOLEAN && extension.bool())) {
        throw new AttestException("OCSP_EXTENSION", oid, "nothing critical, not too many");
      }
    }
  }

  private void readExtensions(Der extensions) {
    for (int i = 0; !extensions.atEnd(); i++) {
      Der extension = extensions.sequence();
      String oid = extension.oid();
      boolean critical = extension.peek() == Der.BOOLEAN && extension.bool();
      byte[] value = extension.octets();
      extension.end();
      if (oid.equals(NONCE)) {
        if (nonce != null) {
          throw new AttestException("OCSP_EXTENSION", "two nonces", "one");
        }
        nonce = value;
      } else if (critical || i == EXTENSIONS_MAX) {
        throw new AttestException("OCSP_EXTENSION", oid, "nothing critical, not too many");
      }
    }
  }

  /**
   * Validates the response and returns the status of a certificate.
   *
   * @param issuer the certificate's issuer; it or its delegated responder must sign the response
   * @param asked the nonce that the response must echo; empty if the request had no nonce
   */
  public Answer judge(Cert cert, Cert issuer, Optional<byte[]> asked, Instant at) {
    if (responseStatus != 0 || basic.length == 0) {
      String word =
          responseStatus < STATUSES.length ? STATUSES[responseStatus] : "" + responseStatus;
      return answer(Status.REFUSED, word, "successful", at);
    }
    if (!trusted(issuer, at)) {
      return answer(
          Status.UNTRUSTED, "another signer", issuer + " or a responder it signed for that", at);
    }
    if (asked.isPresent() && !echoes(asked.get())) {
      return answer(
          Status.NONCE_MISMATCH, nonce == null ? "no nonce" : "another nonce", "ours", at);
    }
    for (Single single : singles) {
      if (single.serial().equals(cert.serial()) && speaksFor(single, issuer)) {
        return judge(single, at);
      }
    }
    return answer(Status.OTHER_CERTIFICATE, "serials " + serials(), cert.serial().toString(16), at);
  }

  private static Answer judge(Single single, Instant at) {
    Instant until =
        single.nextUpdate() == null ? single.thisUpdate().plus(WITHOUT_END) : single.nextUpdate();
    if (single.status() == 0xa1) {
      return answer(Status.REVOKED, "revoked " + single.revoked(), "good", at);
    }
    if (single.status() == 0x82) {
      return answer(Status.UNKNOWN, "unknown", "good", at);
    }
    if (at.isBefore(single.thisUpdate())) {
      return answer(Status.NOT_YET, "from " + single.thisUpdate(), "valid at " + at, at);
    }
    if (at.isAfter(until)) {
      return answer(Status.STALE, "until " + until, "valid at " + at, at);
    }
    return answer(Status.GOOD, "good until " + until, "good", until);
  }

  private static Answer answer(Status status, String got, String want, Instant until) {
    return new Answer(status, got, want, until);
  }

  /** Whether the response's nonce equals {@code asked}, raw or wrapped in an OCTET STRING. */
  private boolean echoes(byte[] asked) {
    if (nonce == null || asked.length == 0) {
      return false;
    }
    if (Arrays.equals(nonce, asked)) {
      return true;
    }
    boolean wrapped =
        nonce.length == asked.length + 2
            && nonce[0] == Der.OCTET_STRING
            && nonce[1] == asked.length;
    return wrapped && Arrays.equals(nonce, 2, nonce.length, asked, 0, asked.length);
  }

  private boolean trusted(Cert issuer, Instant at) {
    if (signedBy(issuer)) {
      return true;
    }
    for (Cert responder : certificates) {
      boolean delegated =
          responder.extendedKeyUsages().contains(OCSP_SIGNING)
              && Arrays.equals(responder.issuer(), issuer.subject())
              && !at.isBefore(responder.notBefore())
              && !at.isAfter(responder.notAfter())
              && responder.unknownCritical().isEmpty()
              && (responder.keyUsage() < 0
                  || (responder.keyUsage() & Cert.KEY_DIGITAL_SIGNATURE) != 0)
              && responder.signedBy(issuer.key());
      if (delegated && signedBy(responder)) {
        return true;
      }
    }
    return false;
  }

  private boolean signedBy(Cert signer) {
    SignatureAlgorithm by = algorithm;
    return by != null
        && isResponder(signer)
        && signer.key().verifies(by, basic, signedFrom, signedTo, signature);
  }

  /** Whether the response names this certificate as its signer, by subject or by key hash. */
  private boolean isResponder(Cert signer) {
    if (responderId.length != 22 || responderId[0] != Der.OCTET_STRING || responderId[1] != 20) {
      return Arrays.equals(responderId, signer.subject());
    }
    byte[] key = Der.of(signer.spki()).sequence().skip(Der.SEQUENCE).bits();
    return Arrays.equals(responderId, 2, 22, Hashes.messageDigest("SHA-1").digest(key), 0, 20);
  }

  private static boolean speaksFor(Single single, Cert issuer) {
    String name =
        switch (single.hash()) {
          case "1.3.14.3.2.26" -> "SHA-1";
          case "2.16.840.1.101.3.4.2.1" -> "SHA-256";
          case "2.16.840.1.101.3.4.2.2" -> "SHA-384";
          case "2.16.840.1.101.3.4.2.3" -> "SHA-512";
          default -> "";
        };
    if (name.isEmpty()) {
      return false;
    }
    Der spki = Der.of(issuer.spki()).sequence();
    spki.sequence();
    return Arrays.equals(single.nameHash(), Hashes.messageDigest(name).digest(issuer.subject()))
        && Arrays.equals(single.keyHash(), Hashes.messageDigest(name).digest(spki.bits()));
  }
}
