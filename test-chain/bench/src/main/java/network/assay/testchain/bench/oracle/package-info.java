/** {@code assay bench oracle}: measures how many verdicts per second a committee gets on chain. */
@NullMarked
package network.assay.testchain.bench.oracle;

import org.jspecify.annotations.NullMarked;
