/** Compute paid over HTTP 402, with one payment for each request. */
@NullMarked
package network.assay.coordinator.app.pay;

import org.jspecify.annotations.NullMarked;
