/**
 * The node's persistent state: evidence, signed messages and decisions. It is stored in SQLite, or
 * in PostgreSQL for a failover pair.
 */
@NullMarked
package network.assay.oracle.node.store;

import org.jspecify.annotations.NullMarked;
