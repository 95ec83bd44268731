package network.assay.oracle.node.chain;

import java.util.Optional;

/** Decides whether this node may spend gas on a report. */
@FunctionalInterface
public interface GasAllowance {
  /** Returns why no gas may be spent now, or empty if spending is allowed. Does no I/O. */
  Optional<String> closed();
}
