/** Verifies AWS Nitro enclave attestation documents, following AWS's specification. */
@NullMarked
package network.assay.oracle.verify.attest.nitro;

import org.jspecify.annotations.NullMarked;
