package network.assay.oracle.node.inference.engines;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.Surcharge;

/** The models that this oracle can re-run. Answers from memory. */
public interface Auditors {
  /** Stands for every model. */
  Bytes32 ALL = Bytes32.ZERO;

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

  /** Whether a revoked model's last honest sales are over. */
  default boolean isRetired(Bytes32 model) {
    return false;
  }

  /** Whether this oracle certifies the model on a TEE's evidence alone. */
  default boolean isSealedOnly(Bytes32 model) {
    return false;
  }

  /** The surcharge of a loaded model. */
  default Surcharge surcharge(Bytes32 model) {
    return Surcharge.NONE;
  }

  Set<Bytes32> loaded();

  /** The models that are expected, or whose engine is down. May contain {@link #ALL}. */
  default Set<Bytes32> down() {
    return loaded().stream()
        .filter(model -> findWorking(model).isEmpty())
        .collect(Collectors.toSet());
  }

  default String name(Bytes32 model) {
    return model.hex();
  }

  /** How many re-runs can take place at once. */
  default int workers() {
    return 1;
  }
}
