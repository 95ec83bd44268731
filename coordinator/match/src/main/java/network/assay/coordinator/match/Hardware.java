package network.assay.coordinator.match;

import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.admission.Resources;

/**
 * The hardware that a node declares. All values except {@code confirmed} are unverified claims,
 * unless a job's grade requires attestation.
 *
 * @param gpuModel the GPU family in lower case, such as {@code h100}; empty if unknown
 * @param cards the number of GPUs
 * @param shared whether several jobs share one GPU, so that no job gets a whole GPU
 * @param vramBytes the memory of one GPU; 0 if unknown
 * @param computeCapability major · 10 + minor, such as 90 for Hopper; 0 if unknown or not NVIDIA
 * @param confirmed whether a quorum of oracles recently confirmed the device's class with a GPU
 *     challenge; the node cannot set this
 * @param cpuModels offered models that run on the CPU, so that no GPU condition can select them
 * @param limits the most resources that one job gets; an older agent declares none
 */
public record Hardware(
    String gpuModel,
    int cards,
    boolean shared,
    long vramBytes,
    int computeCapability,
    Tee tee,
    boolean confirmed,
    Set<Bytes32> cpuModels,
    Resources limits) {
  /** The limit on a node's GPU count, which is higher than that of any real machine. */
  public static final int CARDS_MAX = 62;

  public static final int MODEL_CHARS_MAX = 32;

  /** The default for undeclared hardware: one shared GPU, with as many jobs as offered. */
  public static final Hardware UNKNOWN = new Hardware("", 1, true, 0, 0, Tee.NONE);

  public Hardware {
    cpuModels = Set.copyOf(cpuModels);
    if (cards < 1 || cards > CARDS_MAX || vramBytes < 0 || computeCapability < 0) {
      throw new IllegalArgumentException(
          "expected 1 to %d GPUs and no negative value, got %d GPUs, %d bytes, capability %d"
              .formatted(CARDS_MAX, cards, vramBytes, computeCapability));
    }
    if (gpuModel.length() > MODEL_CHARS_MAX || !gpuModel.equals(normal(gpuModel))) {
      throw new IllegalArgumentException(
          "expected a GPU model of at most %d of a-z, 0-9 and -".formatted(MODEL_CHARS_MAX));
    }
  }

  public Hardware(
      String gpuModel,
      int cards,
      boolean shared,
      long vramBytes,
      int computeCapability,
      Tee tee,
      boolean confirmed) {
    this(
        gpuModel,
        cards,
        shared,
        vramBytes,
        computeCapability,
        tee,
        confirmed,
        Set.of(),
        Resources.NONE);
  }

  public Hardware(
      String gpuModel, int cards, boolean shared, long vramBytes, int computeCapability, Tee tee) {
    this(gpuModel, cards, shared, vramBytes, computeCapability, tee, false);
  }

  /** Returns a copy that records whether the oracles confirmed the device's class. */
  public Hardware confirmed(boolean found) {
    return new Hardware(
        gpuModel, cards, shared, vramBytes, computeCapability, tee, found, cpuModels, limits);
  }

  public Hardware withCpuModels(Set<Bytes32> models) {
    return new Hardware(
        gpuModel, cards, shared, vramBytes, computeCapability, tee, confirmed, models, limits);
  }

  public Hardware withLimits(Resources most) {
    return new Hardware(
        gpuModel, cards, shared, vramBytes, computeCapability, tee, confirmed, cpuModels, most);
  }

  /** Words in a driver's GPU name that give the vendor, brand, form factor or memory. */
  private static final Pattern NOISE =
      Pattern.compile(
          "nvidia|amd|intel|geforce|tesla|quadro|radeon|instinct|graphics|gpu|laptop|generation"
              + "|sxm[0-9]*|pcie|nvl|oem|hbm[0-9]*e?|[0-9]+gb");

  /**
   * Extracts the GPU family from a driver's or a user's name for it: "NVIDIA H100 80GB HBM3" and
   * "H100" give {@code h100}, and "NVIDIA GeForce RTX 4090" gives {@code rtx-4090}.
   */
  public static String family(String name) {
    String family =
        Arrays.stream(normal(name).split("-"))
            .filter(word -> !NOISE.matcher(word).matches())
            .collect(Collectors.joining("-"));
    String clipped = family.substring(0, Math.min(MODEL_CHARS_MAX, family.length()));
    return normal(clipped);
  }

  /** Normalizes a name, so that "NVIDIA H100 80GB" becomes {@code nvidia-h100-80gb}. */
  public static String normal(String text) {
    String dashed = text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    return dashed.replaceAll("^-|-$", "");
  }
}
