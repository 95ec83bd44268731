/** Audits of embedding vectors. */
@NullMarked
package network.assay.oracle.audit.embeddings;

import org.jspecify.annotations.NullMarked;
