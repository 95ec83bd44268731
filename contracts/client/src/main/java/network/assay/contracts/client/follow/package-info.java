/** Follows the logs of a set of contracts block by block, across reorganisations and restarts. */
@NullMarked
package network.assay.contracts.client.follow;

import org.jspecify.annotations.NullMarked;
