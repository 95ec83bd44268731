/**
 * TEE evidence for paid jobs: its format in a bundle (section 12), the hash that ties it to a job,
 * and the oracle's policy (docs/PROTOCOL.md §5, decision 0008).
 */
@NullMarked
package network.assay.oracle.verify.attest.job;

import org.jspecify.annotations.NullMarked;
