/** Sessions, whose requests are served immediately and paid with the consumer's vouchers. */
@NullMarked
package network.assay.agent.app.vouchers;

import org.jspecify.annotations.NullMarked;
