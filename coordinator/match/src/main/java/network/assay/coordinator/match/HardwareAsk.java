package network.assay.coordinator.match;

import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;

/**
 * What a job asks of the node: its hardware, how it did before, and whose it is.
 *
 * @param gpuModels any of these families; empty for any at all
 * @param cards whole cards of one node; 0 for a share of one, or one where nobody shares
 * @param vramMinBytes of one card
 * @param vramMaxBytes of one card, so that small jobs can leave large cards alone; Long.MAX_VALUE
 *     for no bound
 * @param computeCapabilityMin major · 10 + minor; 0 for any
 * @param reputationMin 0 to 1,000
 * @param confirmed whether oracles must have confirmed the device's class lately
 * @param avoided devices that the consumer does not want, whatever they have
 * @param owners whose node it may be
 * @param link the least that the oracles must have measured of its connection
 */
public record HardwareAsk(
    Set<String> gpuModels,
    int cards,
    long vramMinBytes,
    long vramMaxBytes,
    int computeCapabilityMin,
    Tee teeMin,
    int reputationMin,
    boolean confirmed,
    Set<Address> avoided,
    OwnerAsk owners,
    LinkQuality link) {
  public static final HardwareAsk ANY =
      new HardwareAsk(Set.of(), 0, 0, Long.MAX_VALUE, 0, Tee.NONE);

  public HardwareAsk {
    gpuModels = Set.copyOf(gpuModels);
    avoided = Set.copyOf(avoided);
    if (cards < 0 || cards > Hardware.CARDS_MAX) {
      throw new IllegalArgumentException(
          "expected 0 to %d GPUs, got %d".formatted(Hardware.CARDS_MAX, cards));
    }
    if (vramMinBytes < 0 || vramMinBytes > vramMaxBytes || computeCapabilityMin < 0) {
      throw new IllegalArgumentException(
          "expected a range of VRAM and no negative capability, got %d to %d bytes, capability %d"
              .formatted(vramMinBytes, vramMaxBytes, computeCapabilityMin));
    }
  }

  /** Of any such node, whosever it is. */
  public HardwareAsk(
      Set<String> gpuModels,
      int cards,
      long vramMinBytes,
      long vramMaxBytes,
      int computeCapabilityMin,
      Tee teeMin,
      int reputationMin,
      boolean confirmed) {
    this(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        teeMin,
        reputationMin,
        confirmed,
        Set.of(),
        OwnerAsk.ANY,
        LinkQuality.NONE);
  }

  /** Of any node with such hardware. */
  public HardwareAsk(
      Set<String> gpuModels,
      int cards,
      long vramMinBytes,
      long vramMaxBytes,
      int computeCapabilityMin,
      Tee teeMin) {
    this(gpuModels, cards, vramMinBytes, vramMaxBytes, computeCapabilityMin, teeMin, 0, false);
  }

  /** The same of a device whose class oracles confirmed lately. */
  public HardwareAsk ofConfirmed() {
    return new HardwareAsk(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        teeMin,
        reputationMin,
        true,
        avoided,
        owners,
        link);
  }

  /** The same, but of none of these devices. */
  public HardwareAsk avoiding(Set<Address> devices) {
    return new HardwareAsk(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        teeMin,
        reputationMin,
        confirmed,
        devices,
        owners,
        link);
  }

  /** The same with a minimum uptime and bandwidth. */
  public HardwareAsk withLink(LinkQuality least) {
    return new HardwareAsk(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        teeMin,
        reputationMin,
        confirmed,
        avoided,
        owners,
        least);
  }

  /** The same of these owners. */
  public HardwareAsk of(OwnerAsk wanted) {
    return new HardwareAsk(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        teeMin,
        reputationMin,
        confirmed,
        avoided,
        wanted,
        link);
  }

  /** Whole cards, of any of these models. */
  public static HardwareAsk cards(int cards, String... gpuModels) {
    return new HardwareAsk(Set.of(gpuModels), cards, 0, Long.MAX_VALUE, 0, Tee.NONE);
  }

  /** The models for a person. */
  String models() {
    return gpuModels.isEmpty() ? "any GPU" : String.join(" or ", new TreeSet<>(gpuModels));
  }

  /** Whether only a GPU can meet these conditions. */
  boolean needsGpu() {
    return !gpuModels.isEmpty() || cards > 0 || vramMinBytes > 0 || computeCapabilityMin > 0;
  }
}
