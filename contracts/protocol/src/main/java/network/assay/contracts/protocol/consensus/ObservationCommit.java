package network.assay.contracts.protocol.consensus;

import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;

/** A salted commitment to an observation, which prevents oracles from copying each other. */
public record ObservationCommit(long jobId, long attempt, Bytes32 commitment)
    implements ListedEntry {
  /** The size of {@code jobId u64 ‖ attempt u32 ‖ commitment}, in bytes. */
  public static final int SIZE = 8 + 4 + 32;

  public static ObservationCommit read(ByteReader in) {
    return new ObservationCommit(in.u64(), in.u32(), in.bytes32());
  }

  @Override
  public Bytes writeTo(Bytes out) {
    return out.u64(jobId).u32(attempt).raw(commitment);
  }
}
