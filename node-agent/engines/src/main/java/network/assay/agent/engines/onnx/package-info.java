/** Serves embeddings with ONNX Runtime. */
@NullMarked
package network.assay.agent.engines.onnx;

import org.jspecify.annotations.NullMarked;
