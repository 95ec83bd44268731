/** The agent's crash-safe journal, stored in one SQLite file. */
@NullMarked
package network.assay.agent.app.journal;

import org.jspecify.annotations.NullMarked;
