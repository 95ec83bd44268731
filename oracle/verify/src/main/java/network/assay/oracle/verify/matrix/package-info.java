/** Verifies a job's matrix products by checking the rows that the oracles sampled. */
@NullMarked
package network.assay.oracle.verify.matrix;

import org.jspecify.annotations.NullMarked;
