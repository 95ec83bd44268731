/** Keeps a service running on rented machines. None of this is part of the supported API. */
@NullMarked
package network.assay.coordinator.client.service.internal;

import org.jspecify.annotations.NullMarked;
