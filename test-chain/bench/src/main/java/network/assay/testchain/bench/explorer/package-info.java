/** The benchmark of the explorer's pages and of {@code assay usage}. */
@NullMarked
package network.assay.testchain.bench.explorer;

import org.jspecify.annotations.NullMarked;
