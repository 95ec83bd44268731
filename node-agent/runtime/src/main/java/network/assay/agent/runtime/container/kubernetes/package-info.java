/** The Kubernetes engine, which runs jobs as pods on the agent's own node. */
@NullMarked
package network.assay.agent.runtime.container.kubernetes;

import org.jspecify.annotations.NullMarked;
