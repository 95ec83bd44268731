/**
 * {@code assay bench attest}: measures the speed of verifying evidence, compared with the signature
 * checks alone and with another verifier.
 */
@NullMarked
package network.assay.testchain.bench.attest;

import org.jspecify.annotations.NullMarked;
