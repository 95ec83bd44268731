package network.assay.oracle.node.chain;

import java.util.Optional;

/** Whether this node may spend coins on a report. */
@FunctionalInterface
public interface GasAllowance {
  /** Why nothing may be spent now; empty where it may. Answers from memory. */
  Optional<String> closed();
}
