/** Formats that the roles share, and that are not part of the supported API. */
@NullMarked
package network.assay.contracts.protocol.internal;

import org.jspecify.annotations.NullMarked;
