package network.assay.oracle.verify.attest.nvidia;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Facts;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.attest.x509.OcspResponse;
import network.assay.oracle.verify.attest.x509.OcspResponse.Answer;
import network.assay.oracle.verify.attest.x509.OcspResponse.Status;
import org.jspecify.annotations.Nullable;

/**
 * Checks by OCSP whether certificates are revoked. A response must be fresh, be signed by the
 * issuer or its responder, and contain the request's nonce if that is known.
 *
 * <p>Certificates that name no OCSP responder are checked too, because the boot ROM certificate,
 * which identifies one GPU, is one of them.
 */
final class Revocation {
  private Revocation() {}

  /**
   * Checks a certificate chain for revocation, and records the result as one claim.
   *
   * @param path the certificates to check, each followed by its issuer, and then the root
   */
  static void check(
      String claim,
      List<Cert> path,
      Materials materials,
      Instant at,
      Claims claims,
      Facts.Builder facts) {
    int good = 0;
    @Nullable String missing = null;
    for (int i = 0; i + 1 < path.size(); i++) {
      Cert cert = path.get(i);

      Optional<Answer> answer = best(cert, path.get(i + 1), materials, at);
      if (answer.isEmpty()) {
        missing = missing == null ? cert.toString() : missing + ", " + cert;
      } else if (answer.get().status() == Status.GOOD) {
        good++;
        facts.valid(path.getFirst().notBefore(), answer.get().until());
      } else {
        claims.fails(
            claim + "." + word(answer.get().status()),
            cert + ": " + answer.get().got(),
            answer.get().want());
        return;
      }
    }
    if (missing != null) {
      claims.missing(claim, "OCSP responses for " + missing);
    } else {
      claims.holds(claim, good + " certificates good", "a good OCSP status for each");
    }
  }

  private static String word(Status status) {
    return status.name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
  }

  /** Picks the OCSP response to use. "Revoked" overrides "good", which overrides any other. */
  private static Optional<Answer> best(Cert cert, Cert issuer, Materials materials, Instant at) {
    Optional<byte[]> asked = materials.askedWith(cert);
    @Nullable Answer best = null;
    for (byte[] response : materials.answers(cert)) {
      Answer answer = judge(response, cert, issuer, asked, at);
      if (answer.status() == Status.REVOKED) {
        return Optional.of(answer);
      }
      if (best == null || answer.status() == Status.GOOD) {
        best = answer;
      }
    }
    return Optional.ofNullable(best);
  }

  private static Answer judge(
      byte[] response, Cert cert, Cert issuer, Optional<byte[]> nonce, Instant at) {
    try {
      return OcspResponse.parse(response).judge(cert, issuer, nonce, at);
    } catch (AttestException malformed) {
      return new Answer(Status.UNTRUSTED, malformed.got(), malformed.want(), at);
    }
  }
}
