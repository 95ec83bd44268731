/** A proxy's named API keys, and what each has spent. */
@NullMarked
package network.assay.coordinator.client.keys.internal;

import org.jspecify.annotations.NullMarked;
