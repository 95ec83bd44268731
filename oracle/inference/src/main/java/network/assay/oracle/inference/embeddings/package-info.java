/** Requests and responses of embedding models and rerankers. */
@NullMarked
package network.assay.oracle.inference.embeddings;

import org.jspecify.annotations.NullMarked;
