package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.service.AssayVersion;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.ear.Ear;
import network.assay.oracle.verify.attest.ear.EarIssuer;
import network.assay.oracle.verify.attest.ear.EarJwt;
import network.assay.oracle.verify.attest.policy.PolicyDocument;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.attest.wire.SavedFile;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.attest.x509.VerifyKey;

/**
 * Reads the TEE evidence that a request names, verifies it and applies the policy. It caches the
 * vendor certificates, policies and trusted roots that the requests of a batch share.
 */
final class Appraiser {
  /** The limit on entries in each cache. */
  private static final int KEPT_MAX = 16;

  private static final int ROOTS_MAX = 16;

  private final Attestation production = Verifiers.all();
  private final Map<List<Path>, SuppliedFiles> piles = bounded();
  private final Map<Path, PolicyDocument> policies = bounded();
  private final Map<List<Path>, Roots> roots = bounded();

  /**
   * The trusted roots, including those that the user added, and a verifier that accepts attestation
   * results signed with the user's keys.
   */
  private record Roots(TrustAnchors anchors, Attestation attestation, int count) {}

  private static <K, V> Map<K, V> bounded() {
    return BoundedMap.lru(KEPT_MAX);
  }

  /** Verifies one request. It never throws, but reports unusable input in the result. */
  Result appraise(Request request) {
    try {
      return appraise(request, policy(request.policy()));
    } catch (AttestException e) {
      return Result.unusable(Optional.empty(), e);
    }
  }

  /** Verifies one request with the given policy instead of the policy that the request names. */
  Result appraise(Request request, PolicyDocument policy) {
    Optional<String> family = Optional.empty();
    try {
      Roots own = roots(request.roots());
      byte[] file = read(request.evidence());
      EvidenceFile found = EvidenceFile.find(file, own.attestation());
      family = Optional.of(found.family().label());
      SuppliedFiles pile =
          pile(request.collateral(), request.at()).with(found.beside(), request.at());
      Submission submission =
          new Submission(request.evidence().toString(), file, found, pile, own.attestation());
      return judged(request, own, policy, submission, pile);
    } catch (AttestException e) {
      return Result.unusable(family, e);
    } catch (RuntimeException | StackOverflowError e) {
      // An unexpected failure is a bug in a parser, and must never lead to acceptance.
      return Result.unusable(
          family,
          new AttestException(
              "INTERNAL", e.getClass().getSimpleName(), "input that this build understands"));
    }
  }

  private static Result judged(
      Request request,
      Roots own,
      PolicyDocument policy,
      Submission submission,
      SuppliedFiles pile) {
    FileCheck check =
        new FileCheck(
            submission, pile, new PieceVerifier(request, own.attestation(), own.anchors(), policy));
    List<String> notRead = check.notRead();
    Appraisal shown = withCaveats(check.appraisal(), own.count(), notRead, request.all());
    Result result = Result.of(shown, notRead).with(check.pieces(), check.unused());
    return request.ear().isEmpty() ? result : result.signed(ear(request, policy, shown));
  }

  /** Signs the appraisal, whatever its outcome, as an EAT Attestation Result (EAR) JWT. */
  private static String ear(Request request, PolicyDocument policy, Appraisal shown) {
    EarJwt.SigningKey key = EarJwt.signingKey(SavedFile.content(read(request.ear().orElseThrow())));
    Ear ear =
        EarIssuer.issue(
            Map.of(shown.family().label(), shown),
            policy,
            AssayVersion.NUMBER,
            request.nonce().map(Hashes::hex),
            request.at());
    return EarJwt.sign(ear, key.secret(), key.curve());
  }

  /**
   * Adds notes to the appraisal that disclose any trusted roots that the user added, and any input
   * that was not read.
   */
  private static Appraisal withCaveats(
      Appraisal appraisal, int addedRoots, List<String> notRead, boolean all) {
    Claims claims = new Claims().addAll(appraisal.claims());
    if (addedRoots > 0) {
      claims.holds(
          "anchors",
          "anchors: given on the command line (" + addedRoots + ")",
          "the vendors' pinned roots, for anything that matters");
    }
    if (all && !notRead.isEmpty()) {
      claims.missing("not-read", String.join("; ", notRead));
    } else if (!notRead.isEmpty()) {
      claims.holds(
          "not-read",
          "not read: " + String.join("; ", notRead),
          "a separate verification, if it matters");
    }
    return appraisal.withClaims(claims);
  }

  static byte[] read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(2 * Evidence.RAW_BYTES_MAX + 1);
      if (bytes.length > 2 * Evidence.RAW_BYTES_MAX) {
        throw new AttestException(
            "TOO_LONG", "more bytes", "at most " + 2 * Evidence.RAW_BYTES_MAX);
      }
      return bytes;
    } catch (IOException e) {
      throw new AttestException("UNREADABLE", e.toString(), "a file at " + file);
    }
  }

  private SuppliedFiles pile(List<Path> paths, Instant at) {
    if (paths.isEmpty()) {
      return SuppliedFiles.none();
    }
    SuppliedFiles known = piles.get(paths);
    if (known == null) {
      known = SuppliedFiles.read(paths, at);
      piles.put(List.copyOf(paths), known);
    }
    return known;
  }

  private PolicyDocument policy(Optional<Path> file) {
    if (file.isEmpty()) {
      return PolicyDocument.commandLineDefault();
    }
    return policies.computeIfAbsent(file.get(), path -> PolicyParser.parse(read(path)));
  }

  private Roots roots(List<Path> files) {
    if (files.isEmpty()) {
      return new Roots(TrustAnchors.production(), production, 0);
    }
    return roots.computeIfAbsent(List.copyOf(files), Appraiser::readRoots);
  }

  private static Roots readRoots(List<Path> files) {
    List<Cert> certs = new ArrayList<>();
    List<VerifyKey> keys = new ArrayList<>();
    for (Path file : files) {
      byte[] content = SavedFile.content(read(file));
      byte[] raw = SavedFile.decode(content).orElse(content);
      if (new String(raw, UTF_8).stripLeading().startsWith("{")) {
        keys.add(EarJwt.publicKey(raw));
      } else {
        certs.addAll(Cert.parseAll(raw, ROOTS_MAX));
      }
    }
    TrustAnchors.Builder builder = TrustAnchors.builder();
    for (Anchor anchor : Anchor.values()) {
      TrustAnchors.production().of(anchor).forEach(root -> builder.trust(anchor, root));
      certs.forEach(root -> builder.trust(anchor, root));
    }
    if (certs.isEmpty() && keys.isEmpty()) {
      throw new AttestException("ROOTS", "no certificate and no key", "PEM, DER or a JWK");
    }
    return new Roots(builder.build(), Verifiers.all(keys), certs.size() + keys.size());
  }
}
