/** OpenAI's {@code /v1/completions}. */
@NullMarked
package network.assay.coordinator.client.proxy.completions;

import org.jspecify.annotations.NullMarked;
