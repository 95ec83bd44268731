/** {@code assay bench work}: measures the cost of proving and checking GPU work. */
@NullMarked
package network.assay.testchain.bench.work;

import org.jspecify.annotations.NullMarked;
