package network.assay.contracts.protocol;

/**
 * An oracle's result of a GPU challenge. The device's class is confirmed by 2f+1 passing results.
 *
 * @param code 1 for passed, 2 for rejected with proof, 3 for too late
 * @param workMs time from the oracle's nonce to the device's commitment, on the oracle's clock
 */
public record ChallengeResult(
    long epoch,
    long slot,
    Address device,
    Bytes32 profile,
    Bytes32 commitHash,
    int code,
    long workMs)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "ChallengeResult(uint64 epoch,uint64 slot,address device,"
              + "bytes32 profile,bytes32 commitHash,uint8 code,uint32 workMs)");

  public ChallengeResult {
    var _ = TYPE.encode(epoch, slot, device, profile, commitHash, code, workMs);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static ChallengeResult fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new ChallengeResult(
        (long) v[0],
        (long) v[1],
        (Address) v[2],
        (Bytes32) v[3],
        (Bytes32) v[4],
        (int) v[5],
        (long) v[6]);
  }

  /** The device passed: the sampled rows and memory match its commitment. */
  public static final int HOLDS = 1;

  /** The device signed an incorrect result. */
  public static final int REJECTED = 2;

  /** The device did not send the sampled memory values in time. */
  public static final int LATE = 3;

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {epoch, slot, device, profile, commitHash, code, workMs};
  }
}
