/** Rented machines: their billing, the relay of their SSH connections, and their volumes. */
@NullMarked
package network.assay.coordinator.app.rentals;

import org.jspecify.annotations.NullMarked;
