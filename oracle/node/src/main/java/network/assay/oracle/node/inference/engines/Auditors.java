package network.assay.oracle.node.inference.engines;

import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;

/** The models that this oracle can re-run. Answers from memory. */
public interface Auditors {
  /** A loaded model, even while its engine is down. */
  Optional<SupervisedAuditor> find(Bytes32 model);

  /** A loaded model whose engine works. */
  default Optional<SupervisedAuditor> findWorking(Bytes32 model) {
    return find(model).filter(auditor -> auditor.outage().isEmpty());
  }

  /** Whether a model that is not loaded is meant to be, as after a restart. */
  default boolean isExpected(Bytes32 model) {
    return false;
  }

  Set<Bytes32> loaded();

  /** How many re-runs can take place at once. */
  default int workers() {
    return 1;
  }
}
