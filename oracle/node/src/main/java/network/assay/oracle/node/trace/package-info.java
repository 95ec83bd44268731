/** Traces the phases of each job as OpenTelemetry spans. */
@NullMarked
package network.assay.oracle.node.trace;

import org.jspecify.annotations.NullMarked;
