/** Compares a chain's measured pace with its preset. */
@NullMarked
package network.assay.contracts.client.chains.internal;

import org.jspecify.annotations.NullMarked;
