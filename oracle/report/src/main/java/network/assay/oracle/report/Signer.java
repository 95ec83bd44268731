package network.assay.oracle.report;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;

/**
 * This node's oracle key.
 *
 * <p>Safety assumption: no other process signs with the same key using another store.
 */
@FunctionalInterface
public interface Signer {
  /** Signs the digest. The signature must recover to {@link CommitteeView#selfKey()}. */
  Signature sign(Bytes32 digest);
}
