/** Re-runs and judges inference responses. */
@NullMarked
package network.assay.oracle.audit;

import org.jspecify.annotations.NullMarked;
