/** The agent's configuration, wiring and command line. The job logic is in {@code execute}. */
@NullMarked
package network.assay.agent.app;

import org.jspecify.annotations.NullMarked;
