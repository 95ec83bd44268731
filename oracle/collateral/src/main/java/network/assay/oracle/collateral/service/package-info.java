/**
 * Fetches collateral from Intel's PCS, AMD's KDS, and NVIDIA's RIM and OCSP services. Responses are
 * untrusted until a verifier has checked their signatures.
 */
@NullMarked
package network.assay.oracle.collateral.service;

import org.jspecify.annotations.NullMarked;
