/**
 * Network statistics that anyone can recompute from the chain and the oracles' published inputs.
 */
@NullMarked
package network.assay.contracts.service.stats;

import org.jspecify.annotations.NullMarked;
