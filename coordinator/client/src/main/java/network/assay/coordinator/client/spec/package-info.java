/** Parses and validates job specifications of version 2. Errors have a line and a column. */
@NullMarked
package network.assay.coordinator.client.spec;

import org.jspecify.annotations.NullMarked;
