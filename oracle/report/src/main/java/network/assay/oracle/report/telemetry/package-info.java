/**
 * Implements the oracles' consensus on each hour of telemetry. Every oracle polls its peers, so a
 * lost message only costs a round. The caller supplies time, storage, chain and network access.
 */
@NullMarked
package network.assay.oracle.report.telemetry;

import org.jspecify.annotations.NullMarked;
