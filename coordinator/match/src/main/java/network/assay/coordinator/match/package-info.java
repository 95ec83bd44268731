/** Matches a request with offers, or explains why none fits. This package does no I/O. */
@NullMarked
package network.assay.coordinator.match;

import org.jspecify.annotations.NullMarked;
