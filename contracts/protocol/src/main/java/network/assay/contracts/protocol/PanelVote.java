package network.assay.contracts.protocol;

import java.math.BigInteger;

/**
 * An appeal panel member's vote on case {@code number} of a job: the verdict {@code code}, with
 * {@code paid} token base units for the provider. It is signed in the DisputeCourt's domain.
 *
 * @param reasonHash keccak256 of the member's published reasons
 */
public record PanelVote(long jobId, long number, int code, BigInteger paid, Bytes32 reasonHash)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "PanelVote(uint64 jobId,uint32 number,uint8 code,uint96 paid,bytes32 reasonHash)");

  public PanelVote {
    var _ = TYPE.encode(jobId, number, code, paid, reasonHash);
  }

  /**
   * Returns the vote that a committee member signs to challenge a job's verdict. Its case number is
   * 0, which no appeal case has.
   */
  public static PanelVote dissent(long jobId) {
    return new PanelVote(jobId, 0, VerdictCode.FRAUD.code(), BigInteger.ZERO, Bytes32.ZERO);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static PanelVote fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new PanelVote((long) v[0], (long) v[1], (int) v[2], (BigInteger) v[3], (Bytes32) v[4]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {jobId, number, code, paid, reasonHash};
  }
}
