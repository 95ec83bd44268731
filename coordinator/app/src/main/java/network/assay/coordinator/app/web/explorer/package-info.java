/** The explorer's pages. They show hashes, counts and amounts, and never a prompt or an answer. */
@NullMarked
package network.assay.coordinator.app.web.explorer;

import org.jspecify.annotations.NullMarked;
