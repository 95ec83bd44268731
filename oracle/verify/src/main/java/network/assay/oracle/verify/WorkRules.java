package network.assay.oracle.verify;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.Workload;
import network.assay.oracle.verify.work.ModelRunner;

/**
 * The stateless, workload-specific rules of an oracle: the intake checks of a bundle, and the
 * checks that decide the verdict. {@link Workload} defines the grades that each workload supports.
 */
interface WorkRules {

  static WorkRules of(JobSpec spec) {
    if (spec.isReplayed()) {
      return new ProgramRules();
    }
    if (spec.isAttestedContainer()) {
      return new AttestedContainerRules();
    }
    return switch (spec.kind()) {
      case EMBEDDINGS -> new EmbeddingsRules();
      case CONTAINER -> spec.replicas().isPresent() ? new ReplicaRules() : new ContainerRules();
      case MATRIX -> new MatrixRules();
      case TRAINING -> new TrainingRules();
      case CHAT -> new ChatRules();
    };
  }

  /** Whether the bundle must contain a container's evidence (section 13 of the bundle). */
  default boolean hasSection() {
    return false;
  }

  /** Appends the checks of the WorkCommit's workload-specific fields. */
  EqualityChecks commit(EqualityChecks checks, WorkCommit commit, JobSpec spec);

  /**
   * Checks that the input is valid for this workload.
   *
   * @param input the input, whose length and root already match the specification
   */
  Finding input(byte[] input, JobSpec spec);

  /**
   * Runs any further intake check, or returns empty if the workload has none.
   *
   * @param nowS the chain time when checking for an Ack, or empty for a verdict
   */
  default Optional<Checked> evidence(
      EvidenceBundle bundle, JobSpec spec, ChainJob job, OptionalLong nowS) {
    return Optional.empty();
  }

  /** Adds the findings that decide the verdict. Skips checks whose prerequisites failed. */
  void judge(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      ModelRunner models,
      List<Checked> findings);
}
