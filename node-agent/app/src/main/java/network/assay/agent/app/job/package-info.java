/** Drives jobs: executes the state machine's effects, and feeds their results back as events. */
@NullMarked
package network.assay.agent.app.job;

import org.jspecify.annotations.NullMarked;
