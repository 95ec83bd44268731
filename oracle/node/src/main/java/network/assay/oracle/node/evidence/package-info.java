/** Turns an uploaded bundle into this node's verdict: acknowledge, draw, open, verify. */
@NullMarked
package network.assay.oracle.node.evidence;

import org.jspecify.annotations.NullMarked;
