/** Decides which containers and GPUs are offered, from self-tests and the use of each GPU. */
@NullMarked
package network.assay.agent.app.host;

import org.jspecify.annotations.NullMarked;
