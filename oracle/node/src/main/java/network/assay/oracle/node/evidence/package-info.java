/** Handles a job's evidence, from the uploaded bundle through sampling to this node's verdict. */
@NullMarked
package network.assay.oracle.node.evidence;

import org.jspecify.annotations.NullMarked;
