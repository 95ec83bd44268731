/** {@code assay bench jobs}: measures how fast jobs are stored, started and failed over. */
@NullMarked
package network.assay.testchain.bench.jobs;

import org.jspecify.annotations.NullMarked;
