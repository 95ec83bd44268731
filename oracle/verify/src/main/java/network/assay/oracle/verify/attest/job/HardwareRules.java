package network.assay.oracle.verify.attest.job;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.Finding;

/**
 * What an oracle asks of hardware before it calls a job attested. All oracles of a committee must
 * ask the same: what they asked is named in the leaf, so a different rule never agrees unnoticed.
 */
public interface HardwareRules {

  /** The leaf's policy: binds the rules and the roots that are believed. */
  Bytes32 policy();

  /**
   * Judges evidence and what was delivered with it; nothing else is looked at, so two oracles with
   * the same rules find the same.
   *
   * @param binding what the host's report data must begin with; devices carry what follows from it
   */
  Finding appraise(EvidencePackage evidence, Bytes32 binding);

  /**
   * Identifies the machine behind evidence that {@link #appraise} accepts. Empty if it is not
   * accepted, or does not tell one machine from another.
   */
  default Optional<Bytes32> platform(EvidencePackage evidence, Bytes32 binding) {
    return Optional.empty();
  }

  /** Empty unless {@link #appraise} accepts the evidence. */
  default Optional<TeeMachine> describe(EvidencePackage evidence, Bytes32 binding) {
    return Optional.empty();
  }

  /**
   * The rules for attested inference at this moment. A window names no policy, so these may change
   * while an oracle runs.
   */
  default HardwareRules forInference() {
    return this;
  }

  /**
   * The separate rules for containers, whose binding is a {@link ContainerBinding#run} digest.
   * Empty if this verifier judges no attested containers.
   */
  default Optional<HardwareRules> containers() {
    return Optional.empty();
  }
}
