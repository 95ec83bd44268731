/** Prepares a request's images for signing. */
@NullMarked
package network.assay.coordinator.client.inference.internal;

import org.jspecify.annotations.NullMarked;
