/** What a coordinator needs to serve the proxy's APIs for hosted keys. */
@NullMarked
package network.assay.coordinator.client.hosting.internal;

import org.jspecify.annotations.NullMarked;
