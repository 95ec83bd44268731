/** The oracle's side of GPU challenges: slots, timing, draw seeds and signed results. */
@NullMarked
package network.assay.oracle.node.challenge;

import org.jspecify.annotations.NullMarked;
