/**
 * The agent's logic for one job, and the interfaces (ports) through which it reaches other systems.
 * The logic does no I/O, and takes the time as an argument.
 *
 * <p>Read in this order: {@link network.assay.agent.execute.Assignment}, {@link
 * network.assay.agent.execute.Admission}, {@link network.assay.agent.execute.AgentJob}, {@link
 * network.assay.agent.execute.JobMachine}, then the ports.
 */
@NullMarked
package network.assay.agent.execute;

import org.jspecify.annotations.NullMarked;
