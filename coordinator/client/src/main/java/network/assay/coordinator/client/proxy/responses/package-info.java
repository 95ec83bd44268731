/** OpenAI's {@code /v1/responses}. */
@NullMarked
package network.assay.coordinator.client.proxy.responses;

import org.jspecify.annotations.NullMarked;
