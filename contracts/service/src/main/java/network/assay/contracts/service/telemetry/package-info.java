/** Sends readings to the oracles, and reads what they publish. */
@NullMarked
package network.assay.contracts.service.telemetry;

import org.jspecify.annotations.NullMarked;
