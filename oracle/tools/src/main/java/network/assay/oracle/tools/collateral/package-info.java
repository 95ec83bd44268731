/**
 * {@code assay attest collateral}: downloads, imports and exports the collateral that offline
 * verification needs.
 */
@NullMarked
package network.assay.oracle.tools.collateral;

import org.jspecify.annotations.NullMarked;
