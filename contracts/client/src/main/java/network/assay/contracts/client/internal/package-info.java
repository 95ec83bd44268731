/** Helpers that Assay's own modules share. They are not a supported API. */
@NullMarked
package network.assay.contracts.client.internal;

import org.jspecify.annotations.NullMarked;
