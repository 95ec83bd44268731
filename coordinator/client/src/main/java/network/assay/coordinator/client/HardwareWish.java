package network.assay.coordinator.client;

import java.util.List;
import network.assay.contracts.protocol.Address;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Requirements for the hardware that a device reports. They are not part of the signed Order, so
 * the coordinator is trusted to apply them. The reported hardware is unproven unless the job's
 * verification grade checks it.
 *
 * @param gpuModels the allowed GPU models; empty for any
 * @param cards the number of whole GPUs on one device; 0 if the job needs part of a GPU or no GPU
 * @param vramMinBytes per GPU; 0 for any
 * @param vramMaxBytes per GPU; Long.MAX_VALUE for any
 * @param computeCapabilityMin as in "8.9"; empty for any
 * @param tee none, cpu or cpu-and-gpu
 * @param reputationMin 0 to 1,000, by the coordinator's record of the device
 * @param confirmed whether oracles must have confirmed the device's class recently
 * @param avoided devices that are excluded regardless of their hardware
 * @param owners the allowed and excluded providers
 * @param link the minimum uptime and bandwidth, as measured by the oracles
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

  /** Creates requirements that accept any network connection. */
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

  /** Creates requirements that accept any provider, and exclude no device. */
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

  /** Returns a copy that requires a minimum uptime and bandwidth. */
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

  /** Returns a copy with these allowed and excluded providers. */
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

  /** Returns a copy that requires at least a CPU TEE. */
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

  /** Returns a copy that requires a GPU whose class oracles have confirmed recently. */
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

  /** Returns a copy that requires at least this reputation. */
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

  /** Adds the field {@code hardware} to a request body, unless there are no requirements. */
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
