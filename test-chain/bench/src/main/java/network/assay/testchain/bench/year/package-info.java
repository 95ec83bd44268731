/** {@code assay bench year}: what a network costs when it is a year old and has 1,000 GPUs. */
@NullMarked
package network.assay.testchain.bench.year;

import org.jspecify.annotations.NullMarked;
