/** Checks that oracles and agents share, before money is at stake. */
@NullMarked
package network.assay.contracts.service.preflight;

import org.jspecify.annotations.NullMarked;
