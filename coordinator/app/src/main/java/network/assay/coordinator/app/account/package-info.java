/** An account's money, for the account page. */
@NullMarked
package network.assay.coordinator.app.account;

import org.jspecify.annotations.NullMarked;
