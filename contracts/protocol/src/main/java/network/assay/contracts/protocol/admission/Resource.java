package network.assay.contracts.protocol.admission;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import network.assay.contracts.protocol.work.Passages;

/** Something that a job needs an amount of, and that an offer limits. */
public enum Resource {
  MEMORY("memoryBytes", "memory"),
  CPU("cpuMillis", "CPU"),
  DISK("diskBytes", "disk"),
  GPUS("gpus", "GPUs"),
  TIME("timeMs", "run time"),
  PROCESSES("pidsMax", "processes"),
  FILES("filesMax", "files"),
  LOG("logBytesMax", "log"),
  PORTS("ports", "served ports"),
  RESULT("resultBytesMax", "result size"),
  /** Of embeddings. An agent that does not declare it takes no long passages. */
  PASSAGE("passageCodePointsMax", "passage length"),
  /** Only offers name it: a specification does not say how large its image is. */
  IMAGE("imageBytesMax", "image size"),
  /**
   * 1 for a container that its consumer could use without paying, and for a device that runs one.
   */
  TRUST("trustsConsumers", "trust in the consumer"),
  /** How many units of a program one job's price buys. */
  UNITS("unitsMax", "units"),

  /** This and the following are 1 for a job that needs the feature, and a device that has it. */
  FULL_RESULT("fullResult", "a rotating log and results of any number of files"),
  WRITABLE_ROOT("writableRoot", "a writable root (--root, volumes, several services)"),
  OPEN_NETWORK("openNetwork", "outgoing traffic (--network open)"),
  RENTAL("rental", "rentals"),
  SERVICE_OPTIONS(
      "serviceOptions",
      "Compose's options for services (health checks, users, restarts, sealed variables)"),
  INTERRUPTIBLE("interruptible", "room for an interruptible rental (--interruptible)"),
  HTTP_SERVICE("httpService", "services at an HTTPS address (assay serve)"),
  CLUSTER("cluster", "clusters (--nodes)"),
  LOCAL_FOLDERS("localFolders", "writable local folders (or mount them with :ro)"),
  CLUSTER_OPTIONS(
      "clusterOptions",
      "a cluster's sealed variables with several lines or dotted names (or use --input or --public-env)"),
  LONG_OUTAGE("longOutage", "rentals that outlast an outage of the coordinator (--fund-ahead)"),
  LOCAL_EDITS("localEdits", "copying edited files into a volume (--overwrite)");

  private static final List<String> BYTE_UNITS = List.of("bytes", "KiB", "MiB", "GiB", "TiB");

  private final String key;
  private final String label;

  Resource(String key, String label) {
    this.key = key;
    this.label = label;
  }

  /** Its name on the wire and in JSON. */
  public String key() {
    return key;
  }

  /** The limit of an offer that declares none. */
  long defaultLimit() {
    if (isFeature()) {
      return 0;
    }
    return this == PASSAGE ? Passages.PASSAGE_CODE_POINTS_MAX : Long.MAX_VALUE;
  }

  /** Whether it stands for a container feature that a provider must offer. */
  public boolean isFeature() {
    return compareTo(FULL_RESULT) >= 0;
  }

  /** Its name in a sentence. */
  public String label() {
    return label;
  }

  /** An amount with its unit, such as "1.5 GiB", "2 cores" or "90 s". */
  public String format(long amount) {
    return switch (this) {
      case MEMORY, DISK, LOG, RESULT, IMAGE -> bytes(amount);
      case CPU -> thousandths(amount) + (amount == 1_000 ? " core" : " cores");
      case TIME -> thousandths(amount) + " s";
      case PASSAGE -> amount + " characters";
      case GPUS, PROCESSES, FILES, PORTS, TRUST, UNITS -> Long.toString(amount);
      case FULL_RESULT,
          WRITABLE_ROOT,
          OPEN_NETWORK,
          RENTAL,
          SERVICE_OPTIONS,
          INTERRUPTIBLE,
          HTTP_SERVICE,
          CLUSTER,
          LOCAL_FOLDERS,
          CLUSTER_OPTIONS,
          LONG_OUTAGE,
          LOCAL_EDITS ->
          amount > 0 ? "yes" : "no";
    };
  }

  /** An amount with the resource's name, such as "2 GiB of memory" or "64 processes". */
  public String describe(long amount) {
    return isFeature() ? label : format(amount) + (isCounted() ? " " : " of ") + label;
  }

  private boolean isCounted() {
    return this == GPUS || this == PROCESSES || this == FILES || this == PORTS || this == UNITS;
  }

  private static String thousandths(long amount) {
    return BigDecimal.valueOf(amount, 3).stripTrailingZeros().toPlainString();
  }

  /** Uses the largest unit in which two decimals are exact, so that unequal sizes never match. */
  private static String bytes(long amount) {
    for (int unit = BYTE_UNITS.size() - 1; unit > 0; unit--) {
      long size = 1L << (10 * unit);
      if (amount >= size && amount % (size / 4) == 0) {
        BigDecimal count =
            BigDecimal.valueOf(amount).divide(BigDecimal.valueOf(size), 2, RoundingMode.DOWN);
        return count.stripTrailingZeros().toPlainString() + " " + BYTE_UNITS.get(unit);
      }
    }
    return amount + " bytes";
  }
}
