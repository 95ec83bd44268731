package network.assay.contracts.protocol;

/**
 * The workload and time limits of the GPU challenge for one GPU class (docs/PROTOCOL.md §17).
 * Oracles sign its struct hash in every nonce and result, so 2f+1 of them agree on the limits.
 *
 * @param deviceClass the identifier of the class in offers
 * @param n the number of matrix rows and columns in each round
 * @param memoryWidth the number of 32 KiB columns of memory to fill, or 0 for no memory test
 * @param workMs the median duration of honest runs, including the memory fill
 * @param roundTripMs the allowance for network latency to the oracles (95th percentile)
 * @param openMs the time in which the device must send the sampled memory values, after the oracle
 *     has revealed which values it samples
 * @param slotS the interval between challenges of this class, in seconds
 */
public record ClassProfile(
    Bytes32 deviceClass,
    long n,
    long rounds,
    long memoryWidth,
    long workMs,
    long roundTripMs,
    long openMs,
    long slotS)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "ClassProfile(bytes32 deviceClass,uint32 n,uint32 rounds,"
              + "uint32 memoryWidth,uint32 workMs,uint32 roundTripMs,uint32 openMs,"
              + "uint32 slotS)");

  public ClassProfile {
    var _ = TYPE.encode(deviceClass, n, rounds, memoryWidth, workMs, roundTripMs, openMs, slotS);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static ClassProfile fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new ClassProfile(
        (Bytes32) v[0],
        (long) v[1],
        (long) v[2],
        (long) v[3],
        (long) v[4],
        (long) v[5],
        (long) v[6],
        (long) v[7]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {deviceClass, n, rounds, memoryWidth, workMs, roundTripMs, openMs, slotS};
  }
}
