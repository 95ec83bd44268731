/** Serves chats with llama.cpp's server. */
@NullMarked
package network.assay.agent.engines.llama;

import org.jspecify.annotations.NullMarked;
