/** Not part of the supported API. */
@NullMarked
package network.assay.contracts.client.rpc.internal;

import org.jspecify.annotations.NullMarked;
