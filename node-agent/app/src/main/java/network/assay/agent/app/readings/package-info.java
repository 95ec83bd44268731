/** Samples the GPUs continuously and sends one signed batch of readings for each slot. */
@NullMarked
package network.assay.agent.app.readings;

import org.jspecify.annotations.NullMarked;
