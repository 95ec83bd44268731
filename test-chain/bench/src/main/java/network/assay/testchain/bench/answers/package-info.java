/** The benchmark of the answers that contracts get from a model. */
@NullMarked
package network.assay.testchain.bench.answers;

import org.jspecify.annotations.NullMarked;
