/** {@code assay verify}: checks a receipt offline or, given an RPC endpoint, against the chain. */
@NullMarked
package network.assay.oracle.tools;

import org.jspecify.annotations.NullMarked;
