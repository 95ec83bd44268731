/** Clients of stock vLLM: its engine, which reads and writes token ids, and its renderer. */
@NullMarked
package network.assay.oracle.models.vllm;

import org.jspecify.annotations.NullMarked;
