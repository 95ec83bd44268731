/** Converts sentence-transformers repositories and plain text encoders to ONNX. */
@NullMarked
package network.assay.oracle.models.embeddings.convert;

import org.jspecify.annotations.NullMarked;
