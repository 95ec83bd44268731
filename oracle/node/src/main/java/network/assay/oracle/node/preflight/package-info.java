/** Checks of a node's prerequisites, which run without starting it. */
@NullMarked
package network.assay.oracle.node.preflight;

import org.jspecify.annotations.NullMarked;
