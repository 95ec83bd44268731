/** Reads the inputs of the shipped programs. */
@NullMarked
package network.assay.coordinator.client.program.internal;

import org.jspecify.annotations.NullMarked;
