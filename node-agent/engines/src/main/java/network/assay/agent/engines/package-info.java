/** The engines that serve a provider's models. Each has its own package. */
@NullMarked
package network.assay.agent.engines;

import org.jspecify.annotations.NullMarked;
