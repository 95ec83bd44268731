package network.assay.contracts.protocol;

/** A device's signed promise to run a job, whose input has the content root {@code inputRoot}. */
public record Accept(long jobId, Bytes32 orderHash, Bytes32 offerHash, Bytes32 inputRoot)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("Accept(uint64 jobId,bytes32 orderHash,bytes32 offerHash,bytes32 inputRoot)");

  public Accept {
    var _ = TYPE.encode(jobId, orderHash, offerHash, inputRoot);
  }

  /** Decodes the struct from its ABI words, and rejects a wrong length or out-of-range values. */
  public static Accept fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new Accept((long) v[0], (Bytes32) v[1], (Bytes32) v[2], (Bytes32) v[3]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {jobId, orderHash, offerHash, inputRoot};
  }
}
