package network.assay.contracts.protocol.inference;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * A certifier's statement that its sample of a window is decided, and the failures are on chain.
 *
 * @param samples bit i is set if it has finished the sample at position i of the certificate
 * @param finishedAt the chain time at which it finished its own sample
 */
public record AuditReport(WindowUsage usage, long samples, long finishedAt) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "AuditReport(bytes32 window,uint64 inputTokens,uint64 outputTokens,uint32 busyS,"
              + "uint32 samples,uint40 finishedAt)");

  /** Parses the canonical encoding. Rejects a wrong length and values out of range. */
  public static AuditReport fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new AuditReport(
        new WindowUsage((Bytes32) v[0], (long) v[1], (long) v[2], (long) v[3]),
        (long) v[4],
        (long) v[5]);
  }

  /** Joins two reports of one certifier, so that a replayed older one hides nothing. */
  public AuditReport merge(AuditReport other) {
    return new AuditReport(usage, samples | other.samples, Math.min(finishedAt, other.finishedAt));
  }

  public boolean covers(int position) {
    return (samples >> position & 1) == 1;
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {
      usage.window(), usage.inputTokens(), usage.outputTokens(), usage.busyS(), samples, finishedAt
    };
  }
}
