/** The bubblewrap engine, for machines without Podman or Docker. */
@NullMarked
package network.assay.agent.runtime.container.bubblewrap;

import org.jspecify.annotations.NullMarked;
