/** Combines the verifiers of all families, and binds a host's quote to its GPUs' reports. */
@NullMarked
package network.assay.oracle.verify.attest.compose;

import org.jspecify.annotations.NullMarked;
