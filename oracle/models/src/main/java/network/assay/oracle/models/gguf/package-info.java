/** Converts published chat models to GGUF, the format that llama.cpp loads. */
@NullMarked
package network.assay.oracle.models.gguf;

import org.jspecify.annotations.NullMarked;
