/**
 * TEE evidence for paid jobs: the format of bundle section 12, the binding in its report data, and
 * the oracle's policy (docs/PROTOCOL.md §5, decision 0008).
 */
@NullMarked
package network.assay.oracle.verify.attest.job;

import org.jspecify.annotations.NullMarked;
