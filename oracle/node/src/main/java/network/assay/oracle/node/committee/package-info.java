/**
 * Runs the consensus state machines of oracle/report, and turns their effects into database
 * records, messages, timers and transactions.
 */
@NullMarked
package network.assay.oracle.node.committee;

import org.jspecify.annotations.NullMarked;
