/**
 * The agent's own Podman store and the calls to it, which the engine, rentals and volumes share.
 */
@NullMarked
package network.assay.agent.runtime.container.podman.store;

import org.jspecify.annotations.NullMarked;
