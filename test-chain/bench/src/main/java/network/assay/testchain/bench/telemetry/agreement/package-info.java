/** A seeded simulation of oracles that agree on hours of telemetry, with the node's own logic. */
@NullMarked
package network.assay.testchain.bench.telemetry.agreement;

import org.jspecify.annotations.NullMarked;
