/**
 * {@code assay attest conformance}: checks real evidence against a manifest of expected outcomes.
 */
@NullMarked
package network.assay.oracle.tools.conformance;

import org.jspecify.annotations.NullMarked;
