/** Named benchmark operations that verify sample attestation evidence. */
@NullMarked
package network.assay.oracle.verify.attest.bench;

import org.jspecify.annotations.NullMarked;
