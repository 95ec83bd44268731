/** Buys the work of programs, in jobs that oracles verify one by one. */
@NullMarked
package network.assay.coordinator.client.program;

import org.jspecify.annotations.NullMarked;
