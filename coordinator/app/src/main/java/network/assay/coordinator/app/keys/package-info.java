/** Hosted API keys. Each spends from its own account, which a wallet funds. */
@NullMarked
package network.assay.coordinator.app.keys;

import org.jspecify.annotations.NullMarked;
