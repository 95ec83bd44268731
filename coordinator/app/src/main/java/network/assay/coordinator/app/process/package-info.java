/** Programs that run beside the coordinator. */
@NullMarked
package network.assay.coordinator.app.process;

import org.jspecify.annotations.NullMarked;
