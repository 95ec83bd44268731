package network.assay.oracle.verify.attest.job;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.VerificationPolicy;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Composition;
import network.assay.oracle.verify.attest.policy.PolicyDocument;
import network.assay.oracle.verify.attest.policy.PolicyJudge;
import network.assay.oracle.verify.attest.x509.Cert;

/** Hardware rules from the policy document and trusted roots in an oracle's configuration. */
public final class DocumentRules implements HardwareRules {
  private final Composition composition;
  private final Bytes32 policy;
  private final boolean isSimulated;
  private final Optional<HardwareRules> containers;

  /**
   * Creates the rules without a policy for containers.
   *
   * @throws AttestException if the policy requires no measurements for a family of evidence,
   *     because any machine of that hardware vendor would then pass
   */
  public DocumentRules(Attestation verifiers, TrustAnchors anchors, PolicyDocument document) {
    this(verifiers, anchors, document, Optional.empty());
  }

  public DocumentRules(
      Attestation verifiers,
      TrustAnchors anchors,
      PolicyDocument document,
      Optional<PolicyDocument> forContainers) {
    this.composition = composition(verifiers, anchors, document);
    this.policy = VerificationPolicy.attestedV1(identity(anchors, document));
    this.isSimulated = Simulator.isTrustedBy(anchors);
    this.containers =
        forContainers.map(other ->
            new ForContainers(
                composition(verifiers, anchors, other),
                VerificationPolicy.attestedContainerV1(identity(anchors, other))));
  }

  private record ForContainers(Composition composition, Bytes32 policy) implements HardwareRules {
    @Override
    public Finding appraise(EvidencePackage evidence, Bytes32 run) {
      Bytes32 host = ContainerBinding.reportData(run, evidence.evidence());
      return composition
          .judge(evidence.evidence(), evidence.lookups(), host, run, evidence.at())
          .finding();
    }
  }

  private static Composition composition(
      Attestation verifiers, TrustAnchors anchors, PolicyDocument document) {
    PolicyJudge.requireComparing(document);
    if (document.families().isEmpty()) {
      throw new AttestException("POLICY", "no family", "a policy that names at least one");
    }
    return new Composition(verifiers, anchors, document);
  }

  /** Hashes the policy document and the trusted roots, so that oracles can detect a difference. */
  private static Bytes32 identity(TrustAnchors anchors, PolicyDocument document) {
    Set<String> roots = new TreeSet<>();
    for (Anchor anchor : Anchor.values()) {
      for (Cert root : anchors.of(anchor)) {
        roots.add(anchor + "=" + root.sha256());
      }
    }
    return Keccak.hash(Bytes.start().utf8(document.id() + ";" + String.join(";", roots)).toArray());
  }

  @Override
  public Bytes32 policy() {
    return policy;
  }

  @Override
  public Optional<HardwareRules> containers() {
    return containers;
  }

  @Override
  public Finding appraise(EvidencePackage evidence, Bytes32 binding) {
    return composition
        .judge(evidence.evidence(), evidence.lookups(), binding, evidence.at())
        .finding();
  }

  @Override
  public Optional<TeeMachine> describe(EvidencePackage evidence, Bytes32 binding) {
    return Optional.of(
            composition.judge(evidence.evidence(), evidence.lookups(), binding, evidence.at()))
        .filter(judged -> judged.finding().holds())
        .map(judged -> MachineText.of(judged, isSimulated));
  }

  @Override
  public Optional<Bytes32> platform(EvidencePackage evidence, Bytes32 binding) {
    Composition.Composed judged =
        composition.judge(evidence.evidence(), evidence.lookups(), binding, evidence.at());
    return judged.finding().holds() ? PlatformId.of(judged.host()) : Optional.empty();
  }
}
