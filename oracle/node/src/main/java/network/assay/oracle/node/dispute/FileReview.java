package network.assay.oracle.node.dispute;

import java.math.BigInteger;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * The result of reviewing one evidence file. Files are reviewed separately and never merged, so
 * that one source cannot displace another source's evidence.
 *
 * @param opened the committee members whose random sample the file answers with the provider's data
 * @param isSampled whether oracles verify the work by sampling; false for work that is paid on the
 *     consumer's acceptance or a TEE quote alone
 * @param resultHash the hash of the result that the file's commitment names
 * @param paid the provider's payment if the work is correct; cumulative for a metered job
 */
public record FileReview(
    Kind kind,
    String reason,
    Set<Address> opened,
    boolean isSampled,
    Bytes32 resultHash,
    BigInteger paid) {
  public enum Kind {
    /** Data signed by the provider's device proves fraud. */
    FRAUD,
    /** The file has the provider's responses to enough samples, and they show correct work. */
    CORRECT,
    /**
     * The file has the provider's data for enough samples, but proves neither correct work nor
     * fraud. An example is an error too large to accept but too small to prove fraud.
     */
    INCONCLUSIVE,
    /** The file has the provider's data for too few samples. */
    INCOMPLETE,
    /** This node lacks the model or the attestation rules, or cannot read the specification. */
    UNVERIFIABLE
  }

  boolean isComplete() {
    return kind == Kind.CORRECT || kind == Kind.INCONCLUSIVE;
  }
}
