/** Sessions of the built-in models, in which a signed voucher pays for each request. */
@NullMarked
package network.assay.coordinator.app.vouchers;

import org.jspecify.annotations.NullMarked;
