/**
 * The coordinator's side of the inference market: offers, sessions, requests and receipts. See
 * docs/design/protocol/inference.md.
 */
@NullMarked
package network.assay.coordinator.app.inference;

import org.jspecify.annotations.NullMarked;
