/** The benchmark of a busy GPU: its load, figures and goals. */
@NullMarked
package network.assay.testchain.bench.busy;

import org.jspecify.annotations.NullMarked;
