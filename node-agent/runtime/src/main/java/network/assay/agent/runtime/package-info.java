/** The runtimes of the built-in workloads, and the Merkle commitments to their results. */
@NullMarked
package network.assay.agent.runtime;

import org.jspecify.annotations.NullMarked;
