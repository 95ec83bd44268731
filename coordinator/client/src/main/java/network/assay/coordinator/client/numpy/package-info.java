/** Reads and writes arrays in NumPy's file format. */
@NullMarked
package network.assay.coordinator.client.numpy;

import org.jspecify.annotations.NullMarked;
