/** The formats of continuous telemetry: signed batches, SenML payloads and device class files. */
@NullMarked
package network.assay.contracts.protocol.telemetry;

import org.jspecify.annotations.NullMarked;
