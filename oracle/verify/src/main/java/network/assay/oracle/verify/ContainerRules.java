package network.assay.oracle.verify;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.protocol.Acceptance;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.verify.work.ModelRunner;
import network.assay.oracle.verify.work.SignedOpening;

/**
 * The rules for a consumer's own container. Oracles check the declared outputs and, if required,
 * the consumer's Acceptance.
 */
final class ContainerRules implements WorkRules {

  @Override
  public boolean hasSection() {
    return true;
  }

  @Override
  public EqualityChecks commit(EqualityChecks checks, WorkCommit commit, JobSpec spec) {
    return checks
        .and("WRONG_COMMIT_SEED", commit.seed().isZero(), true)
        .and("WRONG_COMMIT_OPERANDS", commit.operandRoot(), spec.inputRoot())
        .and("WRONG_COMMIT_UNITS", commit.units(), 1L)
        .and("WRONG_COMMIT_ROWS", commit.rows(), 1L);
  }

  @Override
  public Finding input(byte[] input, JobSpec spec) {
    if (spec.container().filter(ContainerJob::isSealed).isPresent()) {
      return Finding.accepted("sealed to the device");
    }
    try {
      return Finding.accepted(
          FilePackage.readInput(input, spec.container().orElseThrow()).count() + " files");
    } catch (ProtocolException refused) {
      return Finding.refused(refused, "files that a container can be given");
    }
  }

  @Override
  public Optional<Checked> evidence(
      EvidenceBundle bundle, JobSpec spec, ChainJob job, OptionalLong nowS) {
    return Optional.of(new Checked(Check.CONTAINER, container(bundle, spec, job, nowS)));
  }

  private static Finding container(
      EvidenceBundle bundle, JobSpec spec, ChainJob job, OptionalLong nowS) {
    ContainerEvidence evidence;
    try {
      evidence = ContainerEvidence.parse(bundle.container());
    } catch (ProtocolException refused) {
      return Finding.refused(refused, "the evidence of a container");
    }
    boolean metered = job.metering().isPresent();
    int exitCode = evidence.payableExitCode(spec.container().orElseThrow(), metered);
    // A metered job must not be paid on delivery, that is, without the consumer's Acceptance. The
    // device could otherwise bill every funded second.
    boolean unchecked = metered && spec.has(ContainerFeature.PAID_ON_DELIVERY);
    return declared(evidence, spec, bundle.ciphertext().length, exitCode)
        .and("INVALID_SPEC", unchecked, false)
        .andThen(() -> time(evidence, job, nowS))
        .and("WRONG_COMMIT_WORK", bundle.workCommit().workRoot(), evidence.workRoot())
        .finding(
            "exit " + evidence.exitCode() + ", " + evidence.files().size() + " files as declared");
  }

  /**
   * Compares the evidence with the ordered container, as far as possible without a re-run.
   *
   * @param sealedBytes the size of the encrypted result
   */
  static EqualityChecks declared(
      ContainerEvidence evidence, JobSpec spec, long sealedBytes, int exitCode) {
    ContainerJob declared = spec.container().orElseThrow();
    String good = "what the job declares";
    return EqualityChecks.start()
        .and("OUTPUTS_NOT_DECLARED", evidence.undeclared(declared).orElse(good), good)
        .and("WRONG_IMAGE", "sha256:" + evidence.image().hex().substring(2), declared.image())
        .and("CONTAINER_FAILED", evidence.exitCode(), exitCode)
        .and("WRONG_NUMBER_OF_GPUS", evidence.devices().size(), declared.gpus())
        .and(
            "WRONG_RESULT_LENGTH",
            sealedBytes,
            FilePackage.resultBytes(evidence, spec.resultBytesMax())
                + ResultSealing.OVERHEAD_BYTES);
  }

  /**
   * Rejects a metered job's reported run time if it exceeds the chain time since the device
   * accepted the job. The device may upload the bundle again later.
   */
  private static EqualityChecks time(ContainerEvidence evidence, ChainJob job, OptionalLong nowS) {
    boolean possible =
        job.metering().isEmpty()
            || nowS.isEmpty()
            || Metering.hasPassed(evidence.wallMs(), job.acceptedAt(), nowS.getAsLong());
    String got = evidence.wallMs() + " ms";
    return EqualityChecks.start()
        .and(
            "RAN_LONGER_THAN_THE_CHAIN",
            got,
            possible ? got : (nowS.orElse(0) - job.acceptedAt()) + " s since the Accept, at most");
  }

  @Override
  public void judge(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      ModelRunner models,
      List<Checked> findings) {
    findings.add(
        new Checked(
            Check.ACCEPTANCE,
            usable.spec().needsAcceptance()
                ? acceptance(evidence, usable.bundle())
                : Finding.accepted("the order pays on delivery")));
  }

  /** Checks the consumer's Acceptance. Without one, the job is refunded with no penalty. */
  private static Finding acceptance(EvidenceCase evidence, EvidenceBundle bundle) {
    Acceptance want = Acceptance.of(bundle.workCommit());
    boolean accepted =
        evidence.openings().stream()
            .map(SignedOpening::bytes)
            .anyMatch(bytes ->
                Acceptance.Signed.isFor(
                    want, bytes, bundle.order().consumer(), evidence.domains().market()));
    return accepted
        ? Finding.accepted("the consumer takes result " + want.resultHash())
        : Finding.inconclusive(
            "the acceptance of result "
                + want.resultHash()
                + ", signed by consumer "
                + bundle.order().consumer());
  }
}
