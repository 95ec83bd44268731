package network.assay.contracts.protocol.inference;

import java.util.List;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/** A quorum's statement that the audits of a provider's oldest windows are finished. */
public record Cleared(List<WindowUsage> windows) implements TypedStruct {
  public static final StructType TYPE = StructType.of("Cleared(bytes32 windowsHash)");

  /** As many as the market lists at a time. */
  public static final int WINDOWS_MAX = 32;

  private static final StructType ARRAY = StructType.of("Array(uint32 offset,uint32 length)");
  private static final StructType USAGE =
      StructType.of(
          "WindowUsage(bytes32 window,uint64 inputTokens,uint64 outputTokens,uint32 busyS)");

  public Cleared {
    windows = List.copyOf(windows);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  /** The hash of the list's ABI encoding. */
  @Override
  public Object[] values() {
    Bytes encoded = Bytes.start().raw(ARRAY.encode((long) Bytes32.SIZE, (long) windows.size()));
    windows.forEach(each ->
        encoded.raw(
            USAGE.encode(each.window(), each.inputTokens(), each.outputTokens(), each.busyS())));
    return new Object[] {Keccak.hash(encoded.toArray())};
  }
}
