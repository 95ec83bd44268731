/** Sells programs, and re-runs their units for oracles and authors. */
@NullMarked
package network.assay.agent.app.program;

import org.jspecify.annotations.NullMarked;
