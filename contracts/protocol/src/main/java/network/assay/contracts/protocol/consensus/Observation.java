package network.assay.contracts.protocol.consensus;

import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;

/** One oracle's verdict on one job, which it reveals after it has committed to it. */
public record Observation(
    long jobId, long attempt, Bytes32 verdictHash, Bytes32 leafHash, Bytes32 salt)
    implements ListedEntry {
  /** The size of {@code jobId u64 ‖ attempt u32 ‖ verdictHash ‖ leafHash ‖ salt}, in bytes. */
  public static final int SIZE = 8 + 4 + 3 * 32;

  public static Observation read(ByteReader in) {
    return new Observation(in.u64(), in.u32(), in.bytes32(), in.bytes32(), in.bytes32());
  }

  @Override
  public Bytes writeTo(Bytes out) {
    return out.u64(jobId).u32(attempt).raw(verdictHash).raw(leafHash).raw(salt);
  }
}
