/**
 * Verifies that a job's telemetry is signed, hash-chained and newer than the oracles' nonces. The
 * result does not affect payment.
 */
@NullMarked
package network.assay.oracle.verify.telemetry;

import org.jspecify.annotations.NullMarked;
