/**
 * What every engine uses on the host: its settings and programs, and a run's folder, disk and log.
 */
@NullMarked
package network.assay.agent.runtime.container.host;

import org.jspecify.annotations.NullMarked;
