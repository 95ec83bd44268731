/** The Docker engine. */
@NullMarked
package network.assay.agent.runtime.container.docker;

import org.jspecify.annotations.NullMarked;
