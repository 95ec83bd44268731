/**
 * Dispute code shared by oracles, watchtowers and agents: transferring evidence, challenging within
 * a budget, and sending the transactions that are due.
 */
@NullMarked
package network.assay.contracts.service.dispute;

import org.jspecify.annotations.NullMarked;
