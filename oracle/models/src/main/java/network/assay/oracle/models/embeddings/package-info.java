/** Import, tokenisation and evaluation of embedding models. */
@NullMarked
package network.assay.oracle.models.embeddings;

import org.jspecify.annotations.NullMarked;
