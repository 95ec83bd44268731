/** The cost and the capacity of the path from a client to an engine. */
@NullMarked
package network.assay.testchain.bench.gateway;

import org.jspecify.annotations.NullMarked;
