/** The Podman engine, which also supervises the services of a Compose file. */
@NullMarked
package network.assay.agent.runtime.container.podman;

import org.jspecify.annotations.NullMarked;
