/** Follows the open questions for nodes. */
@NullMarked
package network.assay.contracts.client.answers.internal;

import org.jspecify.annotations.NullMarked;
