package network.assay.contracts.protocol;

/**
 * An oracle's nonce for a GPU challenge. Issuing it starts that oracle's timer, and the challenge's
 * seed is derived from 2f+1 nonces.
 *
 * @param profile struct hash of the {@link ClassProfile}
 * @param drawCommit commitment to the oracle's sampling secret, made before the device commits
 */
public record ChallengeNonce(
    long epoch, long slot, Address device, Bytes32 profile, Bytes32 nonce, Bytes32 drawCommit)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "ChallengeNonce(uint64 epoch,uint64 slot,address device,"
              + "bytes32 profile,bytes32 nonce,bytes32 drawCommit)");

  public ChallengeNonce {
    var _ = TYPE.encode(epoch, slot, device, profile, nonce, drawCommit);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static ChallengeNonce fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new ChallengeNonce(
        (long) v[0], (long) v[1], (Address) v[2], (Bytes32) v[3], (Bytes32) v[4], (Bytes32) v[5]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {epoch, slot, device, profile, nonce, drawCommit};
  }
}
