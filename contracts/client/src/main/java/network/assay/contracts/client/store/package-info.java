/** One SQLite file per process, in which state is made durable before it is signed or sent. */
@NullMarked
package network.assay.contracts.client.store;

import org.jspecify.annotations.NullMarked;
