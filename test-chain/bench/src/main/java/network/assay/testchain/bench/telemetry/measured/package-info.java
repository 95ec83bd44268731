/** Benchmarks of the oracles' measurements, on throttled links and in simulation. */
@NullMarked
package network.assay.testchain.bench.telemetry.measured;

import org.jspecify.annotations.NullMarked;
