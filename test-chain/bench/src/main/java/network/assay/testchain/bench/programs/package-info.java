/** Measures how well re-runs tell honest units of the real programs from cheap ones. */
@NullMarked
package network.assay.testchain.bench.programs;

import org.jspecify.annotations.NullMarked;
