/** The agent's calls to the contracts. */
@NullMarked
package network.assay.agent.app.chain;

import org.jspecify.annotations.NullMarked;
