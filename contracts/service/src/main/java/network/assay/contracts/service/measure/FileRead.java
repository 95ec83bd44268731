package network.assay.contracts.service.measure;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/** What a sponsor or a device signs to read a file through one oracle, in one hour and the next. */
public record FileRead(Address oracle, long file, long hour) implements TypedStruct {
  /** In one response. */
  public static final int CHUNKS_MAX = 32;

  private static final StructType TYPE =
      StructType.of("FileRead(address oracle,uint64 file,uint64 hour)");

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {oracle, file, hour};
  }
}
