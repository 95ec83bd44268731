package network.assay.contracts.client.reports;

import java.nio.ByteBuffer;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.StructType;

/**
 * What a quorum of oracles signs about an hour.
 *
 * @param previousReport the digest of the report before it; zero for the first
 * @param feedValues by feed index; see {@link ReportCalls#feedValues}
 */
public record NetworkReport(
    long hour,
    Bytes32 previousReport,
    Bytes32 manifestHash,
    Bytes32 scoresRoot,
    List<Long> feedValues) {
  /** Marks a feed without a value in this hour. */
  public static final long NO_VALUE = Long.MIN_VALUE;

  private static final StructType TYPE =
      StructType.of(
          "HourReport(uint64 hour,bytes32 previousReport,bytes32 manifestHash,bytes32 scoresRoot,"
              + "int256[] feedValues)");

  public NetworkReport {
    feedValues = List.copyOf(feedValues);
  }

  /** The EIP-712 digest, which is also the report's identity. */
  public Bytes32 digest(Eip712Domain domain) {
    ByteBuffer values = ByteBuffer.allocate(Bytes32.SIZE * feedValues.size());
    for (long value : feedValues) {
      long sign = value >> 63;
      values.putLong(sign).putLong(sign).putLong(sign).putLong(value);
    }
    byte[] words =
        TYPE.encode(hour, previousReport, manifestHash, scoresRoot, Keccak.hash(values.array()));
    return domain.digest(Keccak.hash(TYPE.typeHash().toArray(), words));
  }
}
