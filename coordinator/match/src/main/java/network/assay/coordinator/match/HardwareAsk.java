package network.assay.coordinator.match;

import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;

/**
 * A job's requirements for a node's hardware, reputation and provider.
 *
 * @param gpuModels the acceptable GPU families; empty for any
 * @param cards the number of whole GPUs needed in one node; 0 if part of a shared GPU is enough
 * @param vramMinBytes the minimum memory per GPU
 * @param vramMaxBytes the maximum memory per GPU, so that small jobs can leave large GPUs free;
 *     Long.MAX_VALUE for no limit
 * @param computeCapabilityMin major · 10 + minor; 0 for any
 * @param reputationMin 0 to 1,000
 * @param confirmed whether oracles must have confirmed the device's class recently
 * @param avoided devices that the consumer excludes, regardless of their hardware
 * @param owners the providers that are allowed or excluded
 * @param link the minimum connection quality, as measured by the oracles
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

  public HardwareAsk(
      Set<String> gpuModels,
      int cards,
      long vramMinBytes,
      long vramMaxBytes,
      int computeCapabilityMin,
      Tee teeMin) {
    this(gpuModels, cards, vramMinBytes, vramMaxBytes, computeCapabilityMin, teeMin, 0, false);
  }

  /** Returns a copy that requires a recent confirmation of the device's class by oracles. */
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

  /** Returns requirements for a number of whole GPUs of any of the given models. */
  public static HardwareAsk cards(int cards, String... gpuModels) {
    return new HardwareAsk(Set.of(gpuModels), cards, 0, Long.MAX_VALUE, 0, Tee.NONE);
  }

  String models() {
    return gpuModels.isEmpty() ? "any GPU" : String.join(" or ", new TreeSet<>(gpuModels));
  }

  /** Returns whether these requirements rule out running on a CPU. */
  boolean needsGpu() {
    return !gpuModels.isEmpty() || cards > 0 || vramMinBytes > 0 || computeCapabilityMin > 0;
  }
}
