/** Sessions: requests that are served at once and paid by their consumer's vouchers. */
@NullMarked
package network.assay.agent.app.vouchers;

import org.jspecify.annotations.NullMarked;
