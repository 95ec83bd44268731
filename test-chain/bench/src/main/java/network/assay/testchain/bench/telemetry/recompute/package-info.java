/** Checks that {@code assay stats recompute}, the chain and a coordinator's pages agree. */
@NullMarked
package network.assay.testchain.bench.telemetry.recompute;

import org.jspecify.annotations.NullMarked;
