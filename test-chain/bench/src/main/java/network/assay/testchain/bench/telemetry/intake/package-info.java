/** Measures how fast an oracle checks and stores batches of readings. */
@NullMarked
package network.assay.testchain.bench.telemetry.intake;

import org.jspecify.annotations.NullMarked;
