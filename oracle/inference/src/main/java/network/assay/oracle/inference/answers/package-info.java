/** Turns a contract's question into a chat request, and a model's logits into its answer. */
@NullMarked
package network.assay.oracle.inference.answers;

import org.jspecify.annotations.NullMarked;
