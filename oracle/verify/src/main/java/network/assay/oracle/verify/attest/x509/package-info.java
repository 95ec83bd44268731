/**
 * Parses and verifies X.509 certificates, revocation lists and signatures, without network or clock
 * access. It covers the part of RFC 5280 that hardware vendors use and refuses the rest.
 */
@NullMarked
package network.assay.oracle.verify.attest.x509;

import org.jspecify.annotations.NullMarked;
