/** The explorer's queries: chain events, windows, sessions, audits, and the search. */
@NullMarked
package network.assay.coordinator.app.explorer;

import org.jspecify.annotations.NullMarked;
