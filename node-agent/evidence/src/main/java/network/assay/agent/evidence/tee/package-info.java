/**
 * Sources of TEE evidence: configfs-tsm (TDX, SEV-SNP), AWS Nitro, TPM, and a simulator for
 * development. A source either returns evidence or throws with a one-sentence reason.
 */
@NullMarked
package network.assay.agent.evidence.tee;

import org.jspecify.annotations.NullMarked;
