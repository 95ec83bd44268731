/** Questions that a contract asks a model, and the answers that oracles sign. */
@NullMarked
package network.assay.contracts.protocol.answers;

import org.jspecify.annotations.NullMarked;
