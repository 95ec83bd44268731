/** Typed reads, transactions and events of Assay's contracts, through which nodes use them. */
@NullMarked
package network.assay.contracts.client.assay;

import org.jspecify.annotations.NullMarked;
