/** Computes weekly reward roots from the chain and the hourly scores. */
@NullMarked
package network.assay.contracts.service.rewards;

import org.jspecify.annotations.NullMarked;
