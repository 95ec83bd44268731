/** The messages of payments over HTTP, and their validation. This package does no I/O. */
@NullMarked
package network.assay.coordinator.pay;

import org.jspecify.annotations.NullMarked;
