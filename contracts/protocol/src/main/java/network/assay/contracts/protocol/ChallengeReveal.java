package network.assay.contracts.protocol;

/**
 * An oracle's sampling secret for a GPU challenge, revealed after the device has committed.
 *
 * @param commitHash struct hash of the device's {@link ChallengeCommit}
 */
public record ChallengeReveal(
    long epoch, long slot, Address device, Bytes32 commitHash, Bytes32 drawSeed)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "ChallengeReveal(uint64 epoch,uint64 slot,address device,"
              + "bytes32 commitHash,bytes32 drawSeed)");

  public ChallengeReveal {
    var _ = TYPE.encode(epoch, slot, device, commitHash, drawSeed);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static ChallengeReveal fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new ChallengeReveal(
        (long) v[0], (long) v[1], (Address) v[2], (Bytes32) v[3], (Bytes32) v[4]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {epoch, slot, device, commitHash, drawSeed};
  }
}
