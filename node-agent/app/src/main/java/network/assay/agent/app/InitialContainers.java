package network.assay.agent.app;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import picocli.CommandLine.Option;

/** The options of {@code agent init} that sell containers and rentals. */
final class InitialContainers {
  private static final long HOUR_S = 3_600;
  private static final long RENTAL_MAX_S = 7 * 24 * HOUR_S;
  private static final long RESERVE_S = 8 * HOUR_S;

  /** The longest escrow that a renter's client funds. */
  private static final long OUTAGE_S = RentalTerms.FUNDED_AHEAD_S + RentalTerms.TRANCHE_S;

  private static final long GIB = 1L << 30;

  @Option(
      names = "--containers",
      description = "Run containers with podman, with a writable root and Docker's capabilities.")
  private boolean containers;

  @Option(
      names = "--open-network",
      description =
          "Let containers connect to public addresses. Their traffic comes from your IP address. "
              + "Implies --containers.")
  private boolean openNetwork;

  @Option(
      names = "--rent",
      paramLabel = "DOLLARS",
      description =
          "Rent out this machine at this price for an hour. Needs --open-network and --network.")
  private Optional<String> hourPrice = Optional.empty();

  @Option(
      names = "--container-gpus",
      split = ",",
      paramLabel = "GPU",
      description =
          "The GPUs for containers and rentals, such as 2,3, or their UUIDs, or none. Models get the others. Default: all that no model uses.")
  private List<String> gpus = new ArrayList<>();

  /** Refuses wrong options before the network is contacted. */
  void validate(boolean hasNetwork) {
    List<String> missing = new ArrayList<>();
    if (!openNetwork) {
      missing.add("--open-network");
    }
    if (!hasNetwork) {
      missing.add("--network");
    }
    if (pricePerSecond().isPresent() && !missing.isEmpty()) {
      throw new ConfigProblem("--rent needs " + String.join(" and ", missing) + ".");
    }
    if (!gpus.isEmpty()) {
      var _ = chosenGpus();
    }
  }

  boolean isWanted() {
    return containers || openNetwork;
  }

  /** The template's defaults that a provider of GPUs should review. */
  List<String> advice() {
    if (!isWanted()) {
      return List.of();
    }
    return List.of(
        "deviceClass is a CPU class, and the first start makes it permanent. To sell GPUs, set it now.",
        "The offer is for one job at a time (offer.concurrentMax), at one price for any number of GPUs.",
        "See docs/provide/rentals.md.");
  }

  /**
   * The template's values.
   *
   * @param coordinator its URL, if a network is named
   * @param windowMaxS the longest job that the market takes
   */
  Map<String, String> values(Path folder, Optional<URI> coordinator, LongSupplier windowMaxS) {
    if (hourPrice.isPresent() && coordinator.isEmpty()) {
      throw new ConfigProblem("--rent needs a network that names its coordinator's URL.");
    }
    long durationS =
        hourPrice.isPresent() ? Math.min(RENTAL_MAX_S, windowMaxS.getAsLong()) : HOUR_S;
    Map<String, Object> section = new LinkedHashMap<>();
    section.put("engine", "podman");
    section.put("imageFolders", List.of());
    section.put("most", most(folder, durationS));
    section.put("writableRoot", true);
    if (!gpus.isEmpty()) {
      section.put("gpus", chosenGpus());
    }
    if (openNetwork) {
      section.put(
          "openNetwork",
          new TreeMap<>(
              Map.of(
                  "bytesPerS",
                  125_000_000,
                  "mail",
                  false,
                  "sentBytesPerHour",
                  10 * GIB,
                  "connectionsMax",
                  1_024)));
    }
    hourPrice.ifPresent(_ ->
        section.put(
            "rent",
            new TreeMap<>(
                Map.of(
                    "store",
                    coordinator.orElseThrow(),
                    "reserveS",
                    RESERVE_S,
                    "outageS",
                    OUTAGE_S))));
    return Map.of(
        "containers",
        isWanted() ? "\n  \"containers\": " + Json.write(section) + "," : "",
        "second",
        pricePerSecond().map(price -> "\n    \"pricePerSecond\": \"" + price + "\",").orElse(""),
        "duration",
        Long.toString(durationS));
  }

  private List<String> chosenGpus() {
    if (!isWanted()) {
      throw new ConfigProblem("--container-gpus needs --containers or --open-network.");
    }
    if (gpus.equals(List.of("none"))) {
      return List.of();
    }
    if (!gpus.stream().allMatch(name -> name.matches("[0-9]{1,2}|GPU-[0-9a-fA-F-]+"))) {
      throw new ConfigProblem(
          "--container-gpus takes the numbers or UUIDs that nvidia-smi -L prints, or none.");
    }
    return gpus;
  }

  /** Rounded down, so that a consumer who asks for the hourly price finds the offer. */
  private Optional<BigInteger> pricePerSecond() {
    Optional<BigInteger> price =
        hourPrice.map(Amounts::parseDollars).map(hour -> hour.divide(BigInteger.valueOf(HOUR_S)));
    if (price.filter(each -> each.signum() <= 0).isPresent()) {
      throw new ConfigProblem("--rent must be at least 0.0036 dollars.");
    }
    return price;
  }

  /**
   * The market locks twice a rental's escrow from the stake, so this covers a day and the reserve.
   */
  BigInteger stake() {
    return pricePerSecond()
        .orElse(BigInteger.ZERO)
        .multiply(BigInteger.valueOf(2 * (24 * HOUR_S + RESERVE_S)));
  }

  /** All cores, three quarters of the memory, and half of the free disk. */
  private static Map<String, Object> most(Path folder, long durationS) {
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    Path existing = folder.toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    long disk = Math.max(1, existing.toFile().getUsableSpace() / 2 / GIB) * GIB;
    Map<String, Object> most = new LinkedHashMap<>();
    most.put("cpuMillis", 1_000 * Runtime.getRuntime().availableProcessors());
    most.put("memoryBytes", Math.max(1, memory / 4 * 3 / GIB) * GIB);
    most.put("pidsMax", 32_768);
    most.put("diskBytes", disk);
    most.put("filesMax", Math.min(100_000_000, disk / 4_096));
    most.put("timeMs", 1_000 * durationS);
    most.put("logBytesMax", 64 << 20);
    return most;
  }
}
