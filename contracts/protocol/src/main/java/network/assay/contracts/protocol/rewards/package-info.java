/** The arithmetic of weekly rewards, and the published list of what each provider has earned. */
@NullMarked
package network.assay.contracts.protocol.rewards;

import org.jspecify.annotations.NullMarked;
