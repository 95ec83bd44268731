/** Loads the models that this oracle re-runs, and supervises their engines. */
@NullMarked
package network.assay.oracle.node.inference.engines;

import org.jspecify.annotations.NullMarked;
