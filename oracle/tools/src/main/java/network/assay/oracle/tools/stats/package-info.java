/** {@code assay stats}: the network's figures, and their recomputation from public data. */
@NullMarked
package network.assay.oracle.tools.stats;

import org.jspecify.annotations.NullMarked;
