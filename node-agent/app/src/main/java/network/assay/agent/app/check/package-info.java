/** The checks and the report of {@code assay agent check}. */
@NullMarked
package network.assay.agent.app.check;

import org.jspecify.annotations.NullMarked;
