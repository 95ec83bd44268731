/**
 * Messages and rules of the inference market; see docs/design/protocol/inference.md. Every message
 * is signed in the EIP-712 domain of the InferenceMarket contract.
 */
@NullMarked
package network.assay.contracts.protocol.inference;

import org.jspecify.annotations.NullMarked;
