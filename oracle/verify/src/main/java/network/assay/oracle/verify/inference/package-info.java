/** Checks of the inference market that need no model; see docs/design/protocol/inference.md. */
@NullMarked
package network.assay.oracle.verify.inference;

import org.jspecify.annotations.NullMarked;
