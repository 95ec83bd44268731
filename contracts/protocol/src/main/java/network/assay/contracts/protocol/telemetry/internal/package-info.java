/** The limits and medians of the oracles' measurements. They are not part of the library's API. */
@NullMarked
package network.assay.contracts.protocol.telemetry.internal;

import org.jspecify.annotations.NullMarked;
