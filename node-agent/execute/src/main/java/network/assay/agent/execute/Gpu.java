package network.assay.agent.execute;

import java.util.List;
import network.assay.contracts.protocol.TelemetrySample;

/** The machine's GPUs, as their driver reports them. */
public interface Gpu {

  /**
   * Returns one reading per GPU in a fixed order, for at most {@link TelemetrySample#GPUS_MAX}
   * GPUs. A value that a GPU does not report is {@link TelemetrySample#UNKNOWN_U32} or {@link
   * TelemetrySample#UNKNOWN_U64}, never 0.
   */
  List<TelemetrySample.Gpu> read();

  /** Returns the GPUs' identities in the order of {@link #read}, or none without a GPU. */
  default List<Card> cards() {
    return List.of();
  }

  /**
   * One GPU's identity.
   *
   * @param uuid the driver's identifier, such as {@code GPU-…}; empty if unknown
   * @param memoryBytes the dedicated memory; {@link TelemetrySample#UNKNOWN_U64} if unknown
   * @param computeCapability major · 10 + minor; 0 if unknown
   */
  record Card(String uuid, String name, long memoryBytes, int computeCapability) {
    public Card(String uuid, String name, long memoryBytes) {
      this(uuid, name, memoryBytes, 0);
    }
  }

  /** Returns the driver's version, or an empty string if it is unknown. */
  default String driverVersion() {
    return "";
  }

  /** Returns each GPU's error state in the order of {@link #read}, or none if unsupported. */
  default List<GpuErrors> errors() {
    return List.of();
  }

  /** Returns one readable line that lists the GPUs, or explains why there are none. */
  String describe();

  default List<String> uuids() {
    return cards().stream().map(Card::uuid).toList();
  }
}
