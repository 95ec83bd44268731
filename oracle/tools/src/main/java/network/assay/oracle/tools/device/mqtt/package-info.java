/** Carries signed batches through an operator's MQTT broker. */
@NullMarked
package network.assay.oracle.tools.device.mqtt;

import org.jspecify.annotations.NullMarked;
