/** The lists and manifests that fix which batches of readings count for an hour. */
@NullMarked
package network.assay.contracts.protocol.telemetry.agreement;

import org.jspecify.annotations.NullMarked;
