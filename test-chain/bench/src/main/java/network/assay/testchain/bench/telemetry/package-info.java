/** {@code assay bench telemetry}. Each part is a package of its own. */
@NullMarked
package network.assay.testchain.bench.telemetry;

import org.jspecify.annotations.NullMarked;
