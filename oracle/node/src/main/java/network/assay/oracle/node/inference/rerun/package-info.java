/** Queues the re-runs of responses, and records their verdicts. */
@NullMarked
package network.assay.oracle.node.inference.rerun;

import org.jspecify.annotations.NullMarked;
