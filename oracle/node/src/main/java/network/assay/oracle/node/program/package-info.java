/** Re-runs sampled units of programs, in a worker that holds no key. */
@NullMarked
package network.assay.oracle.node.program;

import org.jspecify.annotations.NullMarked;
