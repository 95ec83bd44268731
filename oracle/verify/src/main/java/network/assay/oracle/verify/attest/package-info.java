/**
 * Verifies hardware attestation evidence by the vendors' rules, with one sub-package per family.
 * The inputs are the evidence, collateral, trust anchors, expectations, a policy and a time. The
 * result is an {@link network.assay.oracle.verify.attest.Appraisal}. No class here reads a file, a
 * clock or the network.
 */
@NullMarked
package network.assay.oracle.verify.attest;

import org.jspecify.annotations.NullMarked;
