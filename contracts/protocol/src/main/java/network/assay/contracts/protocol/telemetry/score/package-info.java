/** Applies a class's rules to readings, and scores each device's hour. All arithmetic is exact. */
@NullMarked
package network.assay.contracts.protocol.telemetry.score;

import org.jspecify.annotations.NullMarked;
