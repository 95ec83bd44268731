/**
 * Handles disputes without operator action. The node serves and collects evidence, and votes on
 * appeal panels. It also sends the transactions that select a panel, close a case, slash a provider
 * or prove that an oracle signed conflicting reports.
 */
@NullMarked
package network.assay.oracle.node.dispute;

import org.jspecify.annotations.NullMarked;
