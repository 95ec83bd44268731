/** Messages and rules that only agents and oracles use. Not a supported API. */
@NullMarked
package network.assay.contracts.protocol.inference.internal;

import org.jspecify.annotations.NullMarked;
