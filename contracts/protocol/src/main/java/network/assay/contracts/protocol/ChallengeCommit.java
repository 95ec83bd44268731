package network.assay.contracts.protocol;

/**
 * A device's commitment to its work in a GPU challenge. It is a separate type because a signed
 * {@link WorkCommit} applies to a job.
 *
 * @param memoryRoot zero if the profile has no memory test
 */
public record ChallengeCommit(
    long slot, Address device, Bytes32 profile, Bytes32 seed, Bytes32 workRoot, Bytes32 memoryRoot)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "ChallengeCommit(uint64 slot,address device,bytes32 profile,"
              + "bytes32 seed,bytes32 workRoot,bytes32 memoryRoot)");

  public ChallengeCommit {
    var _ = TYPE.encode(slot, device, profile, seed, workRoot, memoryRoot);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static ChallengeCommit fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new ChallengeCommit(
        (long) v[0],
        (Address) v[1],
        (Bytes32) v[2],
        (Bytes32) v[3],
        (Bytes32) v[4],
        (Bytes32) v[5]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {slot, device, profile, seed, workRoot, memoryRoot};
  }
}
