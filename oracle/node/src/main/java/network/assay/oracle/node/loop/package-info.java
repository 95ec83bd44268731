/** The single-threaded event loop, which commits its writes before it sends any message. */
@NullMarked
package network.assay.oracle.node.loop;

import org.jspecify.annotations.NullMarked;
