/** Finds everything that the contracts hold for an account. */
@NullMarked
package network.assay.contracts.service.holdings;

import org.jspecify.annotations.NullMarked;
