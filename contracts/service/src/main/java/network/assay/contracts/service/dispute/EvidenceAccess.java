package network.assay.contracts.service.dispute;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * A request to one oracle for a job's evidence, signed in the DisputeCourt's EIP-712 domain.
 *
 * @param oracle the recipient; naming it prevents a replay of the request to another oracle
 * @param validUntil when the request expires, in seconds of chain time
 */
public record EvidenceAccess(long jobId, Address oracle, long validUntil) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("EvidenceAccess(uint64 jobId,address oracle,uint40 validUntil)");

  /** The validity period that a caller sets. An oracle accepts up to twice this period. */
  public static final long VALID_S = 1_800;

  public static EvidenceAccess fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new EvidenceAccess((long) v[0], (Address) v[1], (long) v[2]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {jobId, oracle, validUntil};
  }
}
