package network.assay.contracts.protocol;

/** Proves that the caller holds a device key. The message must be at most 60 s old. */
public record AgentHello(Address device, long timestampMs, Bytes32 nonce) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("AgentHello(address device,uint64 timestampMs,bytes32 nonce)");

  public AgentHello {
    var _ = TYPE.encode(device, timestampMs, nonce);
  }

  /** Decodes the struct from its ABI words, and rejects a wrong length or out-of-range values. */
  public static AgentHello fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new AgentHello((Address) v[0], (long) v[1], (Bytes32) v[2]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {device, timestampMs, nonce};
  }
}
