/** Detects serious GPU faults and remembers them until the operator clears them. */
@NullMarked
package network.assay.agent.app.fault;

import org.jspecify.annotations.NullMarked;
