/** Size-limited parsers for the CBOR (RFC 8949) and COSE_Sign1 (RFC 9052) of attestations. */
@NullMarked
package network.assay.oracle.verify.attest.cbor;

import org.jspecify.annotations.NullMarked;
