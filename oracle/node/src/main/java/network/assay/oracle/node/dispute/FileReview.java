package network.assay.oracle.node.dispute;

import java.math.BigInteger;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * The result of reviewing one evidence file. Files are reviewed separately and never merged, so
 * that one source cannot displace another source's evidence.
 *
 * @param opened the committee members whose sample the file opens
 * @param isSampled false for work that is paid on the consumer's acceptance or a TEE quote alone
 * @param resultHash the hash of the result that the file's commitment names
 * @param paid what correct work earns, cumulative for a metered job
 */
public record FileReview(
    Kind kind,
    String reason,
    Set<Address> opened,
    boolean isSampled,
    Bytes32 resultHash,
    BigInteger paid) {
  public enum Kind {
    /** The device signed something that is wrong. */
    FRAUD,
    /** Enough samples are opened, and the work is correct. */
    CORRECT,
    /**
     * Enough samples are opened, but they prove neither correct work nor fraud. An example is a
     * value between the tolerance bands.
     */
    INCONCLUSIVE,
    /** Too few samples are opened. */
    INCOMPLETE,
    /** This node lacks the model or the attestation rules, or cannot read the specification. */
    UNVERIFIABLE
  }

  boolean isComplete() {
    return kind == Kind.CORRECT || kind == Kind.INCONCLUSIVE;
  }
}
