/**
 * Identifies and stores the collateral that hardware vendors publish, in a disk cache or in offline
 * bundles, so that evidence can be verified again later without a network.
 */
@NullMarked
package network.assay.oracle.collateral;

import org.jspecify.annotations.NullMarked;
