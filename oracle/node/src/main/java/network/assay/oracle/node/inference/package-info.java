/**
 * Certifies and audits windows of the inference market; see docs/design/protocol/inference.md. It
 * runs beside the consensus event loop and knows models only through the workload interfaces.
 */
@NullMarked
package network.assay.oracle.node.inference;

import org.jspecify.annotations.NullMarked;
