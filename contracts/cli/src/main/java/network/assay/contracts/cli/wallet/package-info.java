/** The wallet commands. */
@NullMarked
package network.assay.contracts.cli.wallet;

import org.jspecify.annotations.NullMarked;
