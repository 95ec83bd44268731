package network.assay.contracts.protocol.internal;

import java.util.List;
import java.util.Map;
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
    int restartsMax) {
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
          0);

  /** A folder in memory, with mount options such as {@code size=64m} or {@code mode=1777}. */
  public record Tmpfs(String target, List<String> options) {}

  /** A limit such as {@code nofile}; -1 means unlimited. */
  public record Ulimit(String name, long soft, long hard) {}

  public enum Condition {
    STARTED,
    HEALTHY,
    COMPLETED
  }

  public record Dependency(String service, Condition condition, boolean required) {}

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
      int retries) {}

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
