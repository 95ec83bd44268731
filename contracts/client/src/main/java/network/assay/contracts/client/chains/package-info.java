/** Facts about public chains. docs/operate/chains.md names the source of each. */
@NullMarked
package network.assay.contracts.client.chains;

import org.jspecify.annotations.NullMarked;
