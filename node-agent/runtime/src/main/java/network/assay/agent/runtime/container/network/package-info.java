/** A container's network: outgoing traffic, its firewall, and the overlay of a rented cluster. */
@NullMarked
package network.assay.agent.runtime.container.network;

import org.jspecify.annotations.NullMarked;
