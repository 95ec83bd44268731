package network.assay.coordinator.client;

import java.util.List;
import network.assay.contracts.protocol.Address;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the node must say that it has. Not part of the signed Order: the coordinator is believed to
 * keep to it, and only a grade proves hardware.
 *
 * @param gpuModels any of these; empty for any at all
 * @param cards whole cards of one node; 0 for a share, or none
 * @param vramMinBytes of one card; 0 for any
 * @param vramMaxBytes of one card; Long.MAX_VALUE for any
 * @param computeCapabilityMin as in "8.9"; empty for any
 * @param tee none, cpu or cpu-and-gpu
 * @param reputationMin 0 to 1,000, by the coordinator's record of the device
 * @param confirmed whether oracles must have confirmed the device's class lately
 * @param avoided devices that are not wanted, whatever they have
 * @param owners whose node it may be
 * @param link the least that the oracles must have measured of its connection
 */
public record HardwareWish(
    List<String> gpuModels,
    int cards,
    long vramMinBytes,
    long vramMaxBytes,
    String computeCapabilityMin,
    String tee,
    int reputationMin,
    boolean confirmed,
    List<Address> avoided,
    OwnerWish owners,
    LinkRequirements link) {
  public static final HardwareWish ANY =
      new HardwareWish(List.of(), 0, 0, Long.MAX_VALUE, "", "none", 0, false);

  public HardwareWish {
    gpuModels = List.copyOf(gpuModels);
    avoided = List.copyOf(avoided);
    if (reputationMin < 0 || reputationMin > 1_000) {
      throw new ConsumerException(
          "BAD_REPUTATION", "The reputation must be from 0 to 1000, but is " + reputationMin + ".");
    }
    if (cards < 0 || vramMinBytes < 0 || vramMinBytes > vramMaxBytes) {
      throw new ConsumerException(
          "BAD_HARDWARE",
          "Cannot request %d GPUs with %d to %d bytes of VRAM. Use non-negative values and an ascending range."
              .formatted(cards, vramMinBytes, vramMaxBytes));
    }
  }

  /** With any connection. */
  public HardwareWish(
      List<String> gpuModels,
      int cards,
      long vramMinBytes,
      long vramMaxBytes,
      String computeCapabilityMin,
      String tee,
      int reputationMin,
      boolean confirmed,
      List<Address> avoided,
      OwnerWish owners) {
    this(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        tee,
        reputationMin,
        confirmed,
        avoided,
        owners,
        LinkRequirements.ANY);
  }

  /** Any such node, whosever it is. */
  public HardwareWish(
      List<String> gpuModels,
      int cards,
      long vramMinBytes,
      long vramMaxBytes,
      String computeCapabilityMin,
      String tee,
      int reputationMin,
      boolean confirmed) {
    this(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        tee,
        reputationMin,
        confirmed,
        List.of(),
        OwnerWish.ANY);
  }

  /** The same, but none of these devices. */
  public HardwareWish avoiding(List<Address> devices) {
    return new HardwareWish(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        tee,
        reputationMin,
        confirmed,
        devices,
        owners,
        link);
  }

  /** The same with a minimum uptime and bandwidth. */
  public HardwareWish withLink(LinkRequirements least) {
    return new HardwareWish(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        tee,
        reputationMin,
        confirmed,
        avoided,
        owners,
        least);
  }

  /** The same of these owners. */
  public HardwareWish of(OwnerWish wanted) {
    return new HardwareWish(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        tee,
        reputationMin,
        confirmed,
        avoided,
        wanted,
        link);
  }

  /** The same behind a shield from the node's owner, at least around its processor. */
  HardwareWish inATee() {
    return tee.equals("none")
        ? new HardwareWish(
            gpuModels,
            cards,
            vramMinBytes,
            vramMaxBytes,
            computeCapabilityMin,
            "cpu",
            reputationMin,
            confirmed,
            avoided,
            owners,
            link)
        : this;
  }

  /** The same of a card whose class oracles confirmed lately. */
  public HardwareWish ofConfirmed() {
    return new HardwareWish(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        tee,
        reputationMin,
        true,
        avoided,
        owners,
        link);
  }

  /** The same of a node with at least this reputation. */
  public HardwareWish reputed(int min) {
    return new HardwareWish(
        gpuModels,
        cards,
        vramMinBytes,
        vramMaxBytes,
        computeCapabilityMin,
        tee,
        Math.max(min, reputationMin),
        confirmed,
        avoided,
        owners,
        link);
  }

  /** Adds the member {@code hardware}; nothing where nothing is wished. */
  void putInto(ObjectNode body) {
    if (equals(ANY)) {
      return;
    }
    ObjectNode out = body.putObject("hardware");
    ArrayNode models = out.putArray("gpuModels");
    gpuModels.forEach(models::add);
    out.put("cards", cards);
    if (vramMinBytes > 0) {
      out.put("vramMin", vramMinBytes);
    }
    if (vramMaxBytes < Long.MAX_VALUE) {
      out.put("vramMax", vramMaxBytes);
    }
    if (!computeCapabilityMin.isEmpty()) {
      out.put("computeCapabilityMin", computeCapabilityMin);
    }
    out.put("tee", tee);
    if (reputationMin > 0) {
      out.put("reputationMin", reputationMin);
    }
    if (confirmed) {
      out.put("confirmed", true);
    }
    if (!avoided.isEmpty()) {
      ArrayNode avoid = out.putArray("avoid");
      avoided.forEach(device -> avoid.add(device.hex()));
    }
    owners.putInto(out);
    link.putInto(out);
  }
}
