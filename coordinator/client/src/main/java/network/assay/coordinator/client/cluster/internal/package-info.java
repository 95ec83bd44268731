/** Several rentals as one cluster. See docs/design/protocol/clusters.md. */
@NullMarked
package network.assay.coordinator.client.cluster.internal;

import org.jspecify.annotations.NullMarked;
