package network.assay.oracle.tools.attest;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Claim;
import network.assay.oracle.verify.attest.Claims;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Expectations;
import network.assay.oracle.verify.attest.Facts;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.GpuNonce;
import network.assay.oracle.verify.attest.policy.PolicyDocument;
import network.assay.oracle.verify.attest.policy.PolicyJudge;

/** Verifies single pieces with one request's roots, policy and time. */
record PieceVerifier(
    Request request, Attestation attestation, TrustAnchors anchors, PolicyDocument policy) {
  private static final int NONCE_BYTES = 32;

  private Expectations expected() {
    return new Expectations(request.nonce(), request.reportData());
  }

  /** The main evidence must have exactly the expected nonce and report data. */
  Appraisal main(Evidence evidence, Collateral collateral) {
    Appraisal found =
        attestation.appraise(
            evidence, collateral, anchors, expected(), policy.toPolicy(), request.at());
    Claims claims =
        new Claims().addAll(found.claims().stream().map(PieceVerifier::withNonceAdvice).toList());
    return PolicyJudge.judge(found.withClaims(claims), policy, expected(), request.at());
  }

  private static Claim withNonceAdvice(Claim claim) {
    int at = claim.got().indexOf(claim.want());
    if (!claim.name().endsWith("nonce")
        || claim.outcome() != Claim.Outcome.FAILS
        || at < 0
        || at % 2 != 0) {
      return claim;
    }
    String advice =
        "%s alone. It is at byte %d of the report data, beside other data: give the whole value with --report-data"
            .formatted(claim.want(), at / 2);
    return new Claim(claim.name(), claim.outcome(), claim.got(), advice);
  }

  /**
   * Each service derives its other pieces' nonces in its own way, so an unknown one is unchecked.
   *
   * @param exempt for a quote in a certificate, the machines that have shown the nonce elsewhere
   */
  Appraisal other(
      Evidence evidence, Collateral collateral, Appraisal main, List<Appraisal> exempt) {
    Appraisal found;
    try {
      found =
          attestation.appraise(
              evidence, collateral, anchors, Expectations.none(), policy.toPolicy(), request.at());
    } catch (AttestException e) {
      return Appraisal.of(
          evidence.family(), new Claims().fails("piece.format", e.got(), e.want()), Facts.none());
    }
    Claims claims = new Claims().addAll(found.claims());
    Optional<byte[]> data = found.facts().reportData();
    Expectations met = Expectations.none();
    boolean isSameMachine = Machines.isSame(main, found);
    if (isSameMachine && Machines.layers(main).anyMatch(layer -> hasData(layer, data))) {
      met = expected();
    } else if (nonces().anyMatch(data.map(Hashes::hex).orElse("")::contains)) {
      met = new Expectations(data, data);
    } else if (exempt.stream().anyMatch(machine -> Machines.isSame(machine, found))) {
      met = expected();
      claims.holds("piece.nonce", "nonce not compared", "a certificate's quote binds its key");
    } else if (request.nonce().isPresent() || request.reportData().isPresent()) {
      claims.missing("piece.nonce", "the expected nonce; verify this piece alone with its own");
    }
    return PolicyJudge.judge(found.withClaims(claims), policy, met, request.at());
  }

  private static boolean hasData(Appraisal layer, Optional<byte[]> data) {
    return layer.facts().reportData().map(Hashes::hex).equals(data.map(Hashes::hex));
  }

  /** The nonce, each half of the report data, and what an Assay agent derives for its GPUs. */
  private Stream<String> nonces() {
    byte[] data =
        Arrays.copyOf(request.reportData().or(request::nonce).orElse(new byte[0]), 2 * NONCE_BYTES);
    Stream<byte[]> halves =
        Stream.of(
                Arrays.copyOf(data, NONCE_BYTES),
                Arrays.copyOfRange(data, NONCE_BYTES, data.length))
            .filter(half -> !Bytes32.of(half).isZero())
            .flatMap(half -> Stream.of(half, GpuNonce.of(Bytes32.of(half)).toArray()));
    return Stream.concat(request.nonce().stream(), halves).map(Hashes::hex);
  }
}
