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
 * Everything in which kinds of work differ for an oracle: what a bundle must bring to be
 * acknowledged, and the checks that decide the verdict. At which grades a kind can be had says
 * {@link Workload}. Without state.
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

  /** Whether a bundle has section 13. */
  default boolean hasSection() {
    return false;
  }

  /** Goes on with the parts of a WorkCommit that each kind fills in its own way. */
  Same commit(Same so, WorkCommit commit, JobSpec spec);

  /**
   * Whether work can be done on this input.
   *
   * @param input with the length and root that the specification names
   */
  Finding input(byte[] input, JobSpec spec);

  /**
   * What else can be seen before anything is drawn; empty where nothing can.
   *
   * @param nowS chain time while the bundle may still be refused; empty for a verdict
   */
  default Optional<Checked> evidence(
      EvidenceBundle bundle, JobSpec spec, ChainJob job, OptionalLong nowS) {
    return Optional.empty();
  }

  /** Adds the decisive findings, each check only where those before it hold. */
  void judge(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      ModelRunner models,
      List<Checked> findings);
}
