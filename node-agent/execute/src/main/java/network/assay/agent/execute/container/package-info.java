/**
 * The agent's model of containers: specifications, outcomes and the sandbox interface. It does no
 * I/O. The sandboxes themselves (podman, Docker, bubblewrap) are in {@code runtime}.
 */
@NullMarked
package network.assay.agent.execute.container;

import org.jspecify.annotations.NullMarked;
