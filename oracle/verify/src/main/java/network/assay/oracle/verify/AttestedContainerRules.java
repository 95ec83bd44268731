package network.assay.oracle.verify;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.verify.work.ModelRunner;

/** A container that is paid on its quote. Intake checks everything, and nothing is opened. */
final class AttestedContainerRules implements WorkRules {
  private final ContainerRules container = new ContainerRules();

  @Override
  public boolean hasSection() {
    return true;
  }

  @Override
  public EqualityChecks commit(EqualityChecks checks, WorkCommit commit, JobSpec spec) {
    return container.commit(checks, commit, spec);
  }

  @Override
  public Finding input(byte[] input, JobSpec spec) {
    return container.input(input, spec);
  }

  @Override
  public Optional<Checked> evidence(
      EvidenceBundle bundle, JobSpec spec, ChainJob job, OptionalLong nowS) {
    // The host controls a TEE's clock, so a quote cannot vouch for paid seconds.
    Finding terms =
        EqualityChecks.start()
            .and("GRADE_DOES_NOT_FIT", bundle.order().grade(), Grade.ATTESTED.code())
            .and("ATTESTED_NEEDS_FIXED_PRICE", job.metering().isEmpty(), true)
            .finding("attested, at a fixed price");
    if (!terms.holds()) {
      return Optional.of(new Checked(Check.CONTAINER, terms));
    }
    return container
        .evidence(bundle, spec, job, nowS)
        .map(found -> found.finding().holds() ? delivered(bundle, spec, found) : found);
  }

  /** No consumer confirms the delivery, so the oracles pay only for files that they hold. */
  private static Checked delivered(EvidenceBundle bundle, JobSpec spec, Checked otherwise) {
    ContainerEvidence ran = ContainerEvidence.parse(bundle.container());
    return ran.files().stream()
        .filter(file -> FilePackage.isStored(ran, file, spec.resultBytesMax()))
        .findFirst()
        .map(file ->
            new Checked(
                Check.CONTAINER,
                Finding.rejected("RESULT_TOO_LARGE", file.path(), "every file inside the bundle")))
        .orElse(otherwise);
  }

  /** The finding of {@link Check#ATTESTATION} decides. */
  @Override
  public void judge(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      ModelRunner models,
      List<Checked> findings) {}
}
