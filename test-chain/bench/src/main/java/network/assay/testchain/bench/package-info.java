/** {@code assay bench}: benchmarks that report their figures and goals as one JSON object. */
@NullMarked
package network.assay.testchain.bench;

import org.jspecify.annotations.NullMarked;
