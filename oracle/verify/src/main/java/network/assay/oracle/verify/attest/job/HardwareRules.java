package network.assay.oracle.verify.attest.job;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.Finding;

/**
 * The policy by which an oracle accepts a job's TEE evidence. All oracles of a committee must use
 * the same policy, because its hash is part of each verdict's evidence leaf.
 */
public interface HardwareRules {

  /** Returns the hash of the rules and the trusted roots, which a job's evidence leaf records. */
  Bytes32 policy();

  /**
   * Verifies evidence using only the package's own collateral, so that two oracles with the same
   * rules reach the same finding.
   *
   * @param binding the start of the host's report data, from which the devices' nonces are derived
   */
  Finding appraise(EvidencePackage evidence, Bytes32 binding);

  /**
   * Returns an id of the machine that produced the evidence. The result is empty if {@link
   * #appraise} does not accept the evidence, or if the evidence identifies no single machine.
   */
  default Optional<Bytes32> platform(EvidencePackage evidence, Bytes32 binding) {
    return Optional.empty();
  }

  /** Describes the attested machine, or returns empty if {@link #appraise} does not accept it. */
  default Optional<TeeMachine> describe(EvidencePackage evidence, Bytes32 binding) {
    return Optional.empty();
  }

  /**
   * Returns the current rules for attested inference. Unlike the rules for jobs, they may change
   * while an oracle runs, because no policy hash is recorded for inference responses.
   */
  default HardwareRules forInference() {
    return this;
  }

  /**
   * Returns the separate rules for attested containers, or empty if there are none. Their {@code
   * binding} argument is the hash that {@link ContainerBinding#run} computes.
   */
  default Optional<HardwareRules> containers() {
    return Optional.empty();
  }
}
