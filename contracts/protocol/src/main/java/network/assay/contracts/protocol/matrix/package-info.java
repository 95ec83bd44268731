/** The inputs, results, samples and dispute proofs of matrix multiplication jobs. */
@NullMarked
package network.assay.contracts.protocol.matrix;

import org.jspecify.annotations.NullMarked;
