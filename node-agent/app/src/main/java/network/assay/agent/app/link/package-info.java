/** The agent's gRPC clients for the oracles and the coordinator. */
@NullMarked
package network.assay.agent.app.link;

import org.jspecify.annotations.NullMarked;
