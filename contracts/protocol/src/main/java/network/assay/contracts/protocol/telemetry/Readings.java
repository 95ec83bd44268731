package network.assay.contracts.protocol.telemetry;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * What a device signs for each slot, in the domain of the {@code NetworkReports} contract.
 *
 * @param beacon a recent block hash, which prevents signing ahead
 */
public record Readings(
    Address device,
    Bytes32 classFileHash,
    long slot,
    Bytes32 beacon,
    Bytes32 payloadHash,
    Bytes32 proofsHash)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "Readings(address device,bytes32 classFileHash,uint64 slot,bytes32 beacon,"
              + "bytes32 payloadHash,bytes32 proofsHash)");

  /** Keeps every time in milliseconds that is derived from a slot inside a {@code long}. */
  private static final long SLOT_LIMIT = 1L << 40;

  public Readings {
    if (slot < 0 || slot >= SLOT_LIMIT) {
      throw new ProtocolException(
          "OUT_OF_RANGE", "a slot below " + SLOT_LIMIT, Long.toUnsignedString(slot));
    }
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {device, classFileHash, slot, beacon, payloadHash, proofsHash};
  }
}
