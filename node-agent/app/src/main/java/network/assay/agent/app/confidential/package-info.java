/** Sells a checkpoint from a confidential VM on dstack. See docs/provide/confidential.md. */
@NullMarked
package network.assay.agent.app.confidential;

import org.jspecify.annotations.NullMarked;
