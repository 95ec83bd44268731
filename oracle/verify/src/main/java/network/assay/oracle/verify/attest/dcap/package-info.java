/**
 * Verifies Intel SGX and TDX quotes (DCAP) by the rules of Intel's Quote Verification Library: the
 * quote, PCK certificate, revocation, TCB info, QE identity and TDX module. It follows Intel's
 * "ECDSA Quote Library API" (quote layouts), "PCK Certificate and CRL Specification", PCS API v3
 * and v4, and the library's own checks for anything that these do not specify.
 */
@NullMarked
package network.assay.oracle.verify.attest.dcap;

import org.jspecify.annotations.NullMarked;
