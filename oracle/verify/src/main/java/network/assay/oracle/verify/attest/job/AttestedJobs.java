package network.assay.oracle.verify.attest.job;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.oracle.verify.ChainJob;
import network.assay.oracle.verify.Domains;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.AttestationSlot;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.telemetry.TelemetryCheck;

/**
 * Verifies the TEE evidence (bundle section 12) of an ATTESTED Order. It needs only the bundle, the
 * chain and the policy, so it runs at intake. A bundle with a wrong quote is refused and earns
 * nothing, but costs no stake, because the device did not sign the quote.
 */
public final class AttestedJobs {
  private final HardwareRules rules;
  private final Committee committee;
  private final Domains domains;

  public AttestedJobs(HardwareRules rules, Committee committee, Domains domains) {
    this.rules = rules;
    this.committee = committee;
    this.domains = domains;
  }

  /** The policy hash that the evidence leaf records for these jobs. */
  public Bytes32 policy() {
    return rules.policy();
  }

  /** Whether a policy exists for this job. Attested containers need a separate policy. */
  public boolean judges(JobSpec spec) {
    return !spec.isAttestedContainer() || rules.containers().isPresent();
  }

  /** Verifies the TEE evidence of a bundle whose signatures have been checked. */
  public AttestationSlot judge(EvidenceBundle bundle, ChainJob job) {
    if (bundle.attestationFamily() == AttestationSlot.NONE) {
      return AttestationSlot.without(Finding.inconclusive("hardware evidence, which was ordered"));
    }
    try {
      EvidencePackage evidence = EvidencePackage.parse(bundle.attestation());
      Finding finding = judge(evidence, bundle, job);
      return finding.holds()
          ? AttestationSlot.of(finding, bundle.attestationFamily(), bundle.attestation())
          : AttestationSlot.without(finding);
    } catch (ProtocolException refused) {
      return AttestationSlot.without(Finding.refused(refused, "well-formed evidence"));
    } catch (AttestException unusable) {
      return AttestationSlot.without(
          Finding.rejected(unusable.reason(), unusable.got(), unusable.want()));
    }
  }

  private Finding judge(EvidencePackage evidence, EvidenceBundle bundle, ChainJob job) {
    if (evidence.family().code() != bundle.attestationFamily()) {
      return Finding.rejected(
          "WRONG_FAMILY", evidence.family().label(), "family " + bundle.attestationFamily());
    }
    long runUntil = job.acceptedAt() + bundle.order().runWindowS();
    if (evidence.madeAt() < job.acceptedAt() || evidence.madeAt() > runUntil) {
      return Finding.rejected(
          "WRONG_TIME", evidence.madeAt(), job.acceptedAt() + " to " + runUntil);
    }
    Finding nonces = TelemetryCheck.nonces(bundle, job, committee, domains);
    if (!nonces.holds()) {
      return nonces;
    }
    Bytes32 bound =
        JobBinding.reportData(
            job.device(),
            EvidenceBundle.oracleNonce(bundle.nonces()),
            job.jobId(),
            bundle.workCommit().digest(domains.market()));
    JobSpec spec = JobSpec.parse(bundle.spec());
    return spec.isAttestedContainer()
        ? container(evidence, spec, ContainerBinding.run(bound, job.orderHash()))
        : rules.appraise(evidence, bound);
  }

  /**
   * Verifies an attested container's evidence, which needs a report for each ordered GPU. Counting
   * the reports is enough, because the appraisal rejects a GPU that appears twice.
   */
  private Finding container(EvidencePackage evidence, JobSpec spec, Bytes32 run) {
    int ordered = spec.container().orElseThrow().gpus();
    long reports =
        evidence.evidence().stream().filter(piece -> piece.family() == Family.NVIDIA_GPU).count();
    if (reports < ordered) {
      return Finding.rejected("GPU_NOT_ATTESTED", reports + " GPU reports", "at least " + ordered);
    }
    return rules
        .containers()
        .map(policy -> policy.appraise(evidence, run))
        .orElseGet(() -> Finding.inconclusive("a policy for attested containers"));
  }
}
