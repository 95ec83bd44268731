/**
 * The definitions on which all parties must agree byte for byte: ids, amounts, job states, EIP-712
 * types, Merkle trees and the evidence format. The package uses no I/O, clock or randomness of its
 * own. {@code docs/PROTOCOL.md} is the specification.
 */
@NullMarked
package network.assay.contracts.protocol;

import org.jspecify.annotations.NullMarked;
