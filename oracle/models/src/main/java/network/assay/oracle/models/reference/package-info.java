/** Starts the server that evaluates a checkpoint in 32 bits and in BF16. */
@NullMarked
package network.assay.oracle.models.reference;

import org.jspecify.annotations.NullMarked;
