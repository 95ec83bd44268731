/** The coordinator's persistent state in PostgreSQL, with about one class for each table. */
@NullMarked
package network.assay.coordinator.app.store;

import org.jspecify.annotations.NullMarked;
