/** Serves chats with a provider's own vLLM server. */
@NullMarked
package network.assay.agent.engines.vllm;

import org.jspecify.annotations.NullMarked;
