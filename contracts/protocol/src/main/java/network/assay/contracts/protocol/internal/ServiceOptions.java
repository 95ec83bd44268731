package network.assay.contracts.protocol.internal;

import static network.assay.contracts.protocol.internal.ServiceRules.ENTRIES_MAX;
import static network.assay.contracts.protocol.internal.ServiceRules.WORDS_MAX;
import static network.assay.contracts.protocol.internal.ServiceRules.atMost;
import static network.assay.contracts.protocol.internal.ServiceRules.require;
import static network.assay.contracts.protocol.internal.ServiceRules.requireText;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How one service of a Compose file starts. The fields mean what they mean in Compose.
 *
 * @param argv if it is not empty, it replaces the public arguments of the job's own service
 * @param env added to the variables of this service alone, where no secret or public variable has
 *     the name
 * @param user {@code USER[:GROUP]}; empty for the image's
 * @param shmBytes 0 for the job's memory
 * @param hosts further names of the loopback address, for all services
 * @param dependsOn each named service comes earlier in the setup
 * @param health null for the image's own check
 * @param restartsMax 0 for no limit
 * @param noCopy the paths of volumes that do not get the image's files
 */
public record ServiceOptions(
    List<String> argv,
    Map<String, String> env,
    String user,
    List<Tmpfs> tmpfs,
    long shmBytes,
    List<Ulimit> ulimits,
    boolean readOnly,
    List<String> hosts,
    List<Dependency> dependsOn,
    @Nullable Health health,
    Restart restart,
    int restartsMax,
    List<String> noCopy) {
  private static final Pattern VARIABLE = Pattern.compile("\\w[\\w.-]{0,127}");
  private static final Pattern USER = Pattern.compile("(\\w[\\w.-]{0,31}(:\\w[\\w.-]{0,31})?)?");
  private static final Pattern HOST = Pattern.compile("\\w[\\w.-]{0,252}");
  private static final int ID_MAX = 65_535;
  private static final long SHM_BYTES_MAX = 1L << 50;

  public static final ServiceOptions NONE =
      new ServiceOptions(
          List.of(),
          Map.of(),
          "",
          List.of(),
          0,
          List.of(),
          false,
          List.of(),
          List.of(),
          null,
          Restart.NO,
          0,
          List.of());

  public ServiceOptions {
    noCopy = List.copyOf(noCopy);
    argv = atMost(WORDS_MAX, "command", argv);
    argv.forEach(word -> requireText("command", word));
    require(env.size() <= WORDS_MAX, "environment: at most " + WORDS_MAX + " variables");
    env = Collections.unmodifiableMap(new TreeMap<>(env));
    require(
        env.keySet().stream().allMatch(VARIABLE.asMatchPredicate()),
        "environment: names of at most 128 letters, digits and . _ -");
    env.forEach((name, value) -> requireText("environment " + name, value));
    require(
        USER.matcher(user).matches()
            && Stream.of(user.split(":", -1)).allMatch(ServiceOptions::isMapped),
        "user: USER[:GROUP], each a name or a number up to " + ID_MAX);
    tmpfs = atMost(ENTRIES_MAX, "tmpfs", tmpfs);
    require(shmBytes >= 0 && shmBytes <= SHM_BYTES_MAX, "shm_size: at most 1 PiB");
    ulimits = atMost(ENTRIES_MAX, "ulimits", ulimits);
    ServiceRules.requireDistinct("ulimits: each name once", ulimits.stream().map(Ulimit::name));
    hosts = atMost(ENTRIES_MAX, "host names", hosts);
    require(
        hosts.stream().allMatch(HOST.asMatchPredicate()),
        "host names of letters, digits and . _ -");
    dependsOn = atMost(ENTRIES_MAX, "depends_on", dependsOn);
    Objects.requireNonNull(restart);
    require(restartsMax >= 0, "restart: a count that is not negative");
  }

  private static boolean isMapped(String id) {
    return !id.matches("[0-9]+") || (id.length() <= 5 && Integer.parseInt(id) <= ID_MAX);
  }

  /** A folder in memory, with mount options such as {@code size=64m} or {@code mode=1777}. */
  public record Tmpfs(String target, List<String> options) {
    public Tmpfs {
      require(
          ContainerSetup.isTarget(target),
          "tmpfs: an absolute path outside /assay, /proc, /sys and /dev");
      options = atMost(ENTRIES_MAX, "tmpfs", options);
      ServiceRules.requireTmpfsOptions(options);
    }
  }

  /** A limit such as {@code nofile}; -1 means unlimited. */
  public record Ulimit(String name, long soft, long hard) {
    private static final List<String> NAMES =
        List.of(
            "core",
            "cpu",
            "data",
            "fsize",
            "locks",
            "memlock",
            "msgqueue",
            "nice",
            "nofile",
            "nproc",
            "rss",
            "rtprio",
            "rttime",
            "sigpending",
            "stack");

    public Ulimit {
      require(NAMES.contains(name), "ulimits: one of " + NAMES);
      require(
          soft >= -1 && hard >= -1 && Long.compareUnsigned(soft, hard) <= 0,
          "ulimits " + name + ": a soft limit up to the hard limit, or -1 for none");
    }
  }

  public enum Condition {
    STARTED,
    HEALTHY,
    COMPLETED
  }

  public record Dependency(String service, Condition condition, boolean required) {
    public Dependency {
      Objects.requireNonNull(service);
      Objects.requireNonNull(condition);
    }
  }

  /**
   * A health check. An empty test and each 0 mean the image's value, or else Docker's default.
   *
   * @param test begins with CMD, CMD-SHELL or NONE
   */
  public record Health(
      List<String> test,
      long intervalMs,
      long timeoutMs,
      long startPeriodMs,
      long startIntervalMs,
      int retries) {
    public static final long TIME_MAX_MS = Duration.ofDays(30).toMillis();

    public Health {
      test = atMost(WORDS_MAX, "healthcheck", test);
      test.forEach(word -> requireText("healthcheck", word));
      require(
          test.isEmpty()
              || test.getFirst().equals("NONE")
              || (test.size() > 1 && test.getFirst().matches("CMD(-SHELL)?")),
          "healthcheck: NONE, or CMD or CMD-SHELL with a command");
      require(
          Stream.of(intervalMs, timeoutMs, startPeriodMs, startIntervalMs)
              .allMatch(ms -> ms >= 0 && ms <= TIME_MAX_MS),
          "healthcheck: times of at most 30 days");
      require(retries >= 0, "healthcheck: retries that are not negative");
    }

    @Override
    public String toString() {
      return "Health[every " + intervalMs + " ms]";
    }
  }

  public enum Restart {
    NO,
    ON_FAILURE,
    ALWAYS
  }

  /** The arguments, variables and health check may hold secrets. */
  @Override
  public String toString() {
    return "ServiceOptions[" + dependsOn + "]";
  }
}
