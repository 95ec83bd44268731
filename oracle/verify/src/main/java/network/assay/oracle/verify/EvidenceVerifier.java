package network.assay.oracle.verify;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.VerificationPolicy;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.Workload;
import network.assay.oracle.verify.attest.AttestationSlot;
import network.assay.oracle.verify.attest.job.AttestedJobs;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.telemetry.TelemetryCheck;
import network.assay.oracle.verify.work.ModelRunner;

/**
 * Checks the evidence of a job under the current {@link VerificationPolicy}. The caller, {@code
 * opening.CaseRule}, decides whether the evidence is complete enough for a verdict.
 *
 * <p>Only decisive checks affect the verdict. It is FRAUD if a check that proves fraud rejects the
 * evidence. Otherwise it is INCONCLUSIVE if a check is inconclusive. Otherwise it is FAILED if
 * another check rejects, as when a replica differs from the majority. Otherwise it is OK, or
 * PARTIAL for a metered job that ran out of time.
 *
 * <p>A fault that a third party could have caused is either refused at intake or inconclusive.
 * FRAUD therefore always rests on counts, roots or an opening that the device signed, or on the
 * device's failure to open a sample.
 */
public final class EvidenceVerifier {

  private final ModelRunner models;
  private final Optional<HardwareRules> hardware;

  /** Creates a verifier that re-runs work with these models. It is thread-safe if they are. */
  public EvidenceVerifier(ModelRunner models) {
    this(models, Optional.empty());
  }

  /** Creates a verifier that also verifies grade ATTESTED, if hardware rules are given. */
  public EvidenceVerifier(ModelRunner models, Optional<HardwareRules> hardware) {
    this.models = models;
    this.hardware = hardware;
  }

  /**
   * Assesses one job's evidence. For an embeddings job, this runs the model once for each passage
   * with a row that was sampled and revealed, which is at most 124 runs.
   */
  public Assessment assess(EvidenceCase evidence) {
    BundleIntake.Result intake =
        BundleIntake.forVerdict(
            evidence.bundle(),
            evidence.job(),
            evidence.domains().markets(),
            hardware
                .map(rules -> new AttestedJobs(rules, evidence.committee(), evidence.domains()))
                .orElse(null));
    BundleIntake.Usable usable = intake.accepted();
    if (usable == null) {
      return new Assessment.Unusable(intake.findings());
    }
    List<Checked> findings = new ArrayList<>(intake.findings());
    Grade grade = grade(usable, findings);
    if (canVerify(usable.spec(), grade)) {
      WorkRules.of(usable.spec()).judge(evidence, usable, models, findings);
    }
    AttestationSlot attestation =
        usable.attestation().orElseGet(() -> AttestationSlot.judge(usable.bundle(), grade));
    if (usable.attestation().isEmpty()) {
      findings.add(new Checked(Check.ATTESTATION, attestation.finding()));
    }
    TelemetryCheck.Result telemetry =
        TelemetryCheck.judge(
            usable.bundle(),
            evidence.job(),
            evidence.committee(),
            evidence.domains(),
            evidence.batchesElsewhere());
    findings.add(new Checked(Check.TELEMETRY, telemetry.finding()));
    return buildAssessment(
        evidence, usable, grade, attestation.digest(), telemetry.digest(), findings);
  }

  /**
   * Whether this verifier supports the grade for the job. ATTESTED is supported only if hardware
   * rules are configured for the job's workload.
   */
  private boolean canVerify(JobSpec spec, Grade grade) {
    return spec.fits(grade) && (grade != Grade.ATTESTED || rules(spec.kind()).isPresent());
  }

  private Optional<HardwareRules> rules(Workload kind) {
    return kind == Workload.CONTAINER ? hardware.flatMap(HardwareRules::containers) : hardware;
  }

  /**
   * Whether oracles check a random sample of the job's work. They do so for every supported grade,
   * except for ACCEPTED jobs and attested containers.
   */
  private boolean isDrawn(JobSpec spec, Grade grade) {
    return canVerify(spec, grade) && grade != Grade.ACCEPTED && !spec.isAttestedContainer();
  }

  private Bytes32 policy(JobSpec spec, Grade grade) {
    Workload kind = spec.kind();
    return switch (grade) {
      case ACCEPTED -> VerificationPolicy.accepted(spec);
      case PROVED -> VerificationPolicy.PROVED_V1;
      case ATTESTED -> rules(kind).map(HardwareRules::policy).orElse(VerificationPolicy.SAMPLED_V1);
      case REPLICATED -> VerificationPolicy.REPLICATED_V1;
      case SAMPLED -> VerificationPolicy.sampled(kind);
    };
  }

  private String policyText(JobSpec spec, Grade grade) {
    Bytes32 policy = policy(spec, grade);
    return Stream.of(
            VerificationPolicy.SAMPLED_V1_TEXT,
            VerificationPolicy.TRAINED_V1_TEXT,
            VerificationPolicy.CHAT_V1_TEXT,
            VerificationPolicy.REPLAYED_V1_TEXT,
            VerificationPolicy.PROVED_V1_TEXT,
            VerificationPolicy.REPLICATED_V1_TEXT,
            VerificationPolicy.ACCEPTED_V1_TEXT,
            VerificationPolicy.DELIVERED_V1_TEXT)
        .filter(text -> Keccak.hashUtf8(text).equals(policy))
        .findFirst()
        .orElseGet(policy::toString);
  }

  private Grade grade(BundleIntake.Usable usable, List<Checked> findings) {
    Grade grade;
    try {
      grade = Grade.of(usable.bundle().order().grade());
    } catch (ProtocolException unknown) {
      // The Order's grade is unknown. Return a placeholder, because the evidence leaf needs a
      // grade.
      findings.add(
          new Checked(Check.GRADE, Finding.inconclusive("a known grade: " + unknown.getMessage())));
      return Grade.ACCEPTED;
    }
    findings.add(
        new Checked(
            Check.GRADE,
            canVerify(usable.spec(), grade)
                ? Finding.accepted(grade + ", policy " + policyText(usable.spec(), grade))
                : Finding.inconclusive("a verifier for grade " + grade)));
    return grade;
  }

  private Assessment buildAssessment(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      Grade grade,
      Bytes32 attestationDigest,
      Bytes32 telemetryDigest,
      List<Checked> findings) {
    ChainJob job = evidence.job();
    WorkCommit commit = usable.bundle().workCommit();
    VerdictCode code = code(findings);
    boolean paid = code == VerdictCode.OK;
    BigInteger pay = paid ? job.price() : BigInteger.ZERO;
    if (paid && job.metering().isPresent()) {
      ContainerEvidence container = ContainerEvidence.parse(usable.bundle().container());
      pay = job.metering().get().cumulativePaid(job.price(), job.acceptedAt(), container.wallMs());
      code = container.wasEnded() ? VerdictCode.PARTIAL : VerdictCode.OK;
    }
    Bytes32 resultHash =
        paid
            ? PackedVerdict.resultHash(commit.ciphertextRoot(), commit.plaintextRoot())
            : Bytes32.ZERO;
    PackedVerdict verdict = new PackedVerdict(job.jobId(), code, pay, resultHash);
    EvidenceLeaf leaf =
        new EvidenceLeaf(
            job.jobId(),
            job.orderHash(),
            job.offerHash(),
            job.device(),
            grade,
            policy(usable.spec(), grade),
            isDrawn(usable.spec(), grade),
            attestationDigest,
            commit.digest(evidence.domains().market()),
            telemetryDigest,
            resultHash,
            EvidenceBundle.hash(evidence.bundle()));
    return new Assessment.Judged(List.copyOf(findings), verdict, leaf);
  }

  private static VerdictCode code(List<Checked> findings) {
    List<Checked> decisive =
        findings.stream().filter(checked -> checked.check().isDecisive()).toList();
    if (decisive.stream().anyMatch(checked -> checked.check().isProof() && isRejected(checked))) {
      return VerdictCode.FRAUD;
    }
    if (decisive.stream().anyMatch(checked -> checked.finding() instanceof Finding.Inconclusive)) {
      return VerdictCode.INCONCLUSIVE;
    }
    return decisive.stream().anyMatch(EvidenceVerifier::isRejected)
        ? VerdictCode.FAILED
        : VerdictCode.OK;
  }

  private static boolean isRejected(Checked checked) {
    return checked.finding() instanceof Finding.Rejected;
  }
}
