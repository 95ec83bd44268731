/**
 * Collects and signs a job's evidence: hash-chained telemetry of the host and its GPUs, and the
 * bundle that the oracles verify.
 */
@NullMarked
package network.assay.agent.evidence;

import org.jspecify.annotations.NullMarked;
