/** The provider's side of the inference market; see docs/design/protocol/inference.md. */
@NullMarked
package network.assay.agent.app.inference;

import org.jspecify.annotations.NullMarked;
