/**
 * Parses a relying party's attestation policy and applies it to a verifier's appraisal. Unknown
 * keys are refused, and evidence that the policy does not list is denied.
 */
@NullMarked
package network.assay.oracle.verify.attest.policy;

import org.jspecify.annotations.NullMarked;
