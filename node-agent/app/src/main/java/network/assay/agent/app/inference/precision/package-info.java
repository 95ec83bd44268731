/** Decides whether a checkpoint is precise enough to be sold at the tier {@code full}. */
@NullMarked
package network.assay.agent.app.inference.precision;

import org.jspecify.annotations.NullMarked;
