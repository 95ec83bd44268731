/** Bounds the time and memory of request bodies, and shares that memory between their senders. */
@NullMarked
package network.assay.coordinator.app.uploads;

import org.jspecify.annotations.NullMarked;
