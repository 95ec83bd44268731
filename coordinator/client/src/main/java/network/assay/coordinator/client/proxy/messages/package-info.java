/** Anthropic's {@code /v1/messages}. */
@NullMarked
package network.assay.coordinator.client.proxy.messages;

import org.jspecify.annotations.NullMarked;
