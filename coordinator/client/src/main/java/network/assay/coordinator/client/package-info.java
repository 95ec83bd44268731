/**
 * The consumer's client, which quotes, signs, submits and follows orders, decrypts results and
 * stores receipts. It checks the coordinator's responses instead of trusting them.
 */
@NullMarked
package network.assay.coordinator.client;

import org.jspecify.annotations.NullMarked;
