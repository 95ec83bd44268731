/** Saves and restores a rental's volume with restic. */
@NullMarked
package network.assay.agent.runtime.container.volume;

import org.jspecify.annotations.NullMarked;
