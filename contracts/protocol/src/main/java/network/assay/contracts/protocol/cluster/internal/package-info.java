/** What a cluster's consumer, coordinator and devices agree on. */
@NullMarked
package network.assay.contracts.protocol.cluster.internal;

import org.jspecify.annotations.NullMarked;
