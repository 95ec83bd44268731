/**
 * Runs a development network on one machine, with a chain, contracts, oracles, a coordinator and
 * agents. Provides the commands {@code assay devnet} and {@code assay demo}.
 */
@NullMarked
package network.assay.testchain.devnet;

import org.jspecify.annotations.NullMarked;
