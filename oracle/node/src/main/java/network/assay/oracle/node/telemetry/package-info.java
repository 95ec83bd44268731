/**
 * Takes in devices' readings, shares them with the other oracles and reports each hour on chain.
 * None of it runs on the consensus event loop or uses its database.
 */
@NullMarked
package network.assay.oracle.node.telemetry;

import org.jspecify.annotations.NullMarked;
