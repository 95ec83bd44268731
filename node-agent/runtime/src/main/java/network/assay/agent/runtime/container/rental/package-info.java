/** SSH access to a rented machine, and between the nodes of a rented cluster. */
@NullMarked
package network.assay.agent.runtime.container.rental;

import org.jspecify.annotations.NullMarked;
