/**
 * Connections between oracles: mutual TLS with keys pinned on chain, bounded queues, and fetching
 * of missed decisions and bundles.
 */
@NullMarked
package network.assay.oracle.node.peer;

import org.jspecify.annotations.NullMarked;
