/** The inference market as this oracle sees it: the contract, its peers, and the sold responses. */
@NullMarked
package network.assay.oracle.node.inference.market;

import org.jspecify.annotations.NullMarked;
