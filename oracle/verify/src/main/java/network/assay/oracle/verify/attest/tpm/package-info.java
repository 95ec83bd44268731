/**
 * Verifies TPM 2.0 quotes (TCG, TPM 2.0 library, part 2), including the cloud formats: Azure's
 * paravisor reports backed by SNP or TDX, and Google's attestation message.
 */
@NullMarked
package network.assay.oracle.verify.attest.tpm;

import org.jspecify.annotations.NullMarked;
