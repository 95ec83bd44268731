/** OpenAI's embedding requests and responses. */
@NullMarked
package network.assay.oracle.inference.embeddings;

import org.jspecify.annotations.NullMarked;
