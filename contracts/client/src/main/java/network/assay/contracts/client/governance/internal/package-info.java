/** The state of governance that users are shown. Not part of the library's API. */
@NullMarked
package network.assay.contracts.client.governance.internal;

import org.jspecify.annotations.NullMarked;
