package network.assay.oracle.tools.attest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.oracle.collateral.CollateralItem;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Expectations;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.policy.PolicyDocument;
import network.assay.oracle.verify.attest.policy.PolicyJudge;

/**
 * Lets other commands verify evidence files as {@code assay attest verify} does, under the default
 * policy.
 */
public final class EvidenceFileVerifier {
  private final Attestation attestation = Verifiers.all();
  private final Map<List<Path>, SuppliedFiles> piles = new ConcurrentHashMap<>();

  /** Returns the type of the evidence in the bytes, such as TDX, or empty if none is found. */
  public Optional<Family> family(byte[] bytes) {
    try {
      return Optional.of(EvidenceFile.find(bytes, attestation).family());
    } catch (AttestException e) {
      return Optional.empty();
    }
  }

  /**
   * Reads the evidence in a file. Other values in the file, such as other JSON members, become
   * attachments.
   *
   * @param chains files with certificates to attach
   * @throws AttestException for example UNREADABLE, TOO_LONG or UNKNOWN_EVIDENCE
   */
  public Evidence evidence(Path file, List<Path> chains) {
    EvidenceFile found = EvidenceFile.find(Appraiser.read(file), attestation);
    List<byte[]> beside = pile(chains, Instant.EPOCH).attachments(found.beside());
    return new Evidence(found.family(), found.trimmed(), beside);
  }

  /** Returns the file's quotes and device reports other than its main evidence. */
  public List<Evidence> otherEvidence(Path file, List<Path> chains) {
    byte[] bytes = Appraiser.read(file);
    Submission submission =
        new Submission(
            file.toString(),
            bytes,
            EvidenceFile.find(bytes, attestation),
            SuppliedFiles.none(),
            attestation);
    return submission.parts().stream()
        .filter(part ->
            !submission.isMain(part)
                && (part.isDevice() || (part.isHost() && !part.is(Family.TPM))))
        .map(part -> part.evidence(pile(chains, Instant.EPOCH), attestation))
        .toList();
  }

  /** Appraises the evidence, trusting only the vendors' pinned root certificates. */
  public Appraisal appraise(Path evidence, List<Path> collateral, Instant at) throws IOException {
    return appraise(evidence, collateral, TrustAnchors.production(), at);
  }

  public Appraisal appraise(Path evidence, List<Path> collateral, TrustAnchors anchors, Instant at)
      throws IOException {
    EvidenceFile found = EvidenceFile.find(Files.readAllBytes(evidence), attestation);
    SuppliedFiles pile = pile(collateral, at).with(found.beside(), at);
    PolicyDocument policy = PolicyDocument.commandLineDefault();
    Appraisal appraisal =
        attestation.appraise(
            new Evidence(found.family(), found.raw(), pile.attachments(found.beside())),
            pile.at(at),
            anchors,
            Expectations.none(),
            policy.toPolicy(),
            at);
    return PolicyJudge.judge(appraisal, policy, Expectations.none(), at);
  }

  /**
   * Returns a time at which the largest number of the supplied Intel collateral items are valid
   * together. Returns empty if the files hold no Intel collateral.
   */
  public Optional<Instant> commonTime(List<Path> collateral) {
    SuppliedFiles pile = pile(collateral, Instant.EPOCH);
    List<CollateralItem> bounded =
        pile.items().stream().filter(item -> item.kind().name().startsWith("INTEL_")).toList();
    return bounded.stream()
        .map(item -> item.validity().from().plusSeconds(1))
        .max(
            java.util.Comparator.comparingLong((Instant at) ->
                    bounded.stream().filter(item -> item.validity().covers(at)).count())
                .thenComparing(java.util.Comparator.naturalOrder()));
  }

  private SuppliedFiles pile(List<Path> paths, Instant now) {
    return piles.computeIfAbsent(List.copyOf(paths), files -> SuppliedFiles.read(files, now));
  }
}
