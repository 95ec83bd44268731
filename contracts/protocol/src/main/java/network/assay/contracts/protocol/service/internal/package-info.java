/** What the parties of a service share. None of this is part of the supported API. */
@NullMarked
package network.assay.contracts.protocol.service.internal;

import org.jspecify.annotations.NullMarked;
