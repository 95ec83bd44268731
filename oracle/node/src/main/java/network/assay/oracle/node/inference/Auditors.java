package network.assay.oracle.node.inference;

import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.workload.Auditor;

/** The models that this oracle can re-run. Answers from memory. */
public interface Auditors {
  Optional<Auditor> find(Bytes32 model);

  Set<Bytes32> loaded();

  /** How many re-runs can take place at once. */
  default int workers() {
    return 1;
  }
}
