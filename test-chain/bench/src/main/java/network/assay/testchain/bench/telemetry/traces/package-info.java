/** Measures the telemetry rules: their errors on real traces, and their speed. */
@NullMarked
package network.assay.testchain.bench.telemetry.traces;

import org.jspecify.annotations.NullMarked;
