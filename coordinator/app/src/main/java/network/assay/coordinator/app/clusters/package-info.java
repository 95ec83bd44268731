/** The relays through which the nodes of a cluster find each other. */
@NullMarked
package network.assay.coordinator.app.clusters;

import org.jspecify.annotations.NullMarked;
