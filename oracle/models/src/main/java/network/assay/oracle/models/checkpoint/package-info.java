/**
 * Chat models that are listed as their publishers' checkpoints, and rendered and parsed by stock
 * vLLM.
 */
@NullMarked
package network.assay.oracle.models.checkpoint;

import org.jspecify.annotations.NullMarked;
