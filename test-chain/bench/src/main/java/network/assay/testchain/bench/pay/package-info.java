/** {@code assay bench pay}: measures the overhead of paying for each request. */
@NullMarked
package network.assay.testchain.bench.pay;

import org.jspecify.annotations.NullMarked;
