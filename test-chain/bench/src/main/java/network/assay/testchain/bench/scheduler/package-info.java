/**
 * {@code assay bench scheduler}: measures how many jobs with GPU constraints one thread matches to
 * offers per second, using synthetic fleets and recorded arrival times.
 */
@NullMarked
package network.assay.testchain.bench.scheduler;

import org.jspecify.annotations.NullMarked;
