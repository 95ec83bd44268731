package network.assay.contracts.protocol;

/** A device's signed statement that it could not run the job. The consumer is refunded. */
public record Fail(long jobId, Bytes32 reasonHash) implements TypedStruct {
  public static final StructType TYPE = StructType.of("Fail(uint64 jobId,bytes32 reasonHash)");

  public Fail {
    var _ = TYPE.encode(jobId, reasonHash);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static Fail fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new Fail((long) v[0], (Bytes32) v[1]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {jobId, reasonHash};
  }
}
