/** The node's interface to the chain, and its implementation on top of contracts/client. */
@NullMarked
package network.assay.oracle.node.chain;

import org.jspecify.annotations.NullMarked;
