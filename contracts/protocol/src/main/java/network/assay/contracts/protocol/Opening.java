package network.assay.contracts.protocol;

/**
 * A device's signed response to the oracles' sample. {@code openingsHash} is the hash of the
 * sampled values with their Merkle proofs.
 */
public record Opening(long jobId, Bytes32 workRoot, Bytes32 openingsHash) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("Opening(uint64 jobId,bytes32 workRoot,bytes32 openingsHash)");

  public Opening {
    var _ = TYPE.encode(jobId, workRoot, openingsHash);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static Opening fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new Opening((long) v[0], (Bytes32) v[1], (Bytes32) v[2]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {jobId, workRoot, openingsHash};
  }
}
