/** The options and the resumable transactions of commands that spend from a wallet. */
@NullMarked
package network.assay.contracts.service.wallet;

import org.jspecify.annotations.NullMarked;
