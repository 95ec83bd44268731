/** Issues and verifies EAT Attestation Results (EARs, draft-ietf-rats-ear) as signed JWTs. */
@NullMarked
package network.assay.oracle.verify.attest.ear;

import org.jspecify.annotations.NullMarked;
