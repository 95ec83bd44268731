package network.assay.agent.runtime.container.podman;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import network.assay.agent.runtime.container.engine.Watch;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.podman.store.ServiceContainer;
import network.assay.contracts.protocol.internal.ServiceOptions;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Docker's health check, for one start of a service. Polling it never waits for the check. */
final class HealthCheck {
  /** Starting a check costs the host time outside the job's limits. */
  private static final long INTERVAL_MIN_MS = 500;

  private static final ServiceOptions.Health INHERITED =
      new ServiceOptions.Health(List.of(), 0, 0, 0, 0, 0);

  enum Status {
    NONE,
    STARTING,
    HEALTHY,
    UNHEALTHY
  }

  private final List<String> command;
  private final long intervalMs;
  private final long timeoutMs;
  private final long startPeriodMs;
  private final long startIntervalMs;
  private final int retries;
  private final Watch clock = Watch.begun();
  private Status status;
  private int failures;

  /** When the current check began, or the last one ended. */
  private long lastMs;

  private @Nullable Process check;

  HealthCheck(ServiceContainer service, JsonNode imageConfig) throws IOException {
    ServiceOptions.Health own = Objects.requireNonNullElse(service.options().health(), INHERITED);
    JsonNode image = imageConfig.path("Healthcheck");
    intervalMs = millis(own.intervalMs(), image.path("Interval"), 30_000);
    timeoutMs = millis(own.timeoutMs(), image.path("Timeout"), 30_000);
    startPeriodMs = millis(own.startPeriodMs(), image.path("StartPeriod"), 0);
    startIntervalMs = millis(own.startIntervalMs(), image.path("StartInterval"), 5_000);
    int given = own.retries() > 0 ? own.retries() : image.path("Retries").asInt(0);
    retries = given > 0 ? given : 3;
    List<String> argv =
        argv(
            own.test().isEmpty() ? words(image.path("Test")) : own.test(),
            words(imageConfig.path("Shell")));
    status = argv.isEmpty() ? Status.NONE : Status.STARTING;
    command =
        Stream.of(ServiceContainer.exec(service.folder()), List.of("--", service.id()), argv)
            .flatMap(List::stream)
            .toList();
  }

  private static long millis(long own, JsonNode imageNs, long standard) {
    long given = own > 0 ? own : imageNs.asLong(0) / 1_000_000;
    return given > 0 ? given : standard;
  }

  private static List<String> words(JsonNode array) {
    return array.valueStream().map(word -> word.asString("")).toList();
  }

  private static List<String> argv(List<String> test, List<String> imageShell) {
    List<String> shell = imageShell.isEmpty() ? List.of("/bin/sh", "-c") : imageShell;
    return switch (test.size() < 2 ? "NONE" : test.getFirst()) {
      case "CMD" -> test.subList(1, test.size());
      case "CMD-SHELL" -> Stream.concat(shell.stream(), test.stream().skip(1)).toList();
      default -> List.of();
    };
  }

  Status status() {
    return status;
  }

  void poll() {
    long waitedMs = clock.elapsedMs() - lastMs;
    if (check == null) {
      long pauseMs = Math.max(INTERVAL_MIN_MS, inStartPeriod() ? startIntervalMs : intervalMs);
      if (status != Status.NONE && waitedMs >= pauseMs) {
        begin();
        lastMs = clock.elapsedMs();
      }
    } else if (!check.isAlive() || waitedMs > timeoutMs) {
      count(!check.isAlive() && check.exitValue() == 0);
      cancel();
      lastMs = clock.elapsedMs();
    }
  }

  private void begin() {
    try {
      check =
          new ProcessBuilder(Commands.inUtf8(command))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      check.getOutputStream().close();
    } catch (IOException _) {
      count(false);
    }
  }

  private boolean inStartPeriod() {
    return status == Status.STARTING && lastMs < startPeriodMs;
  }

  private void count(boolean passed) {
    if (passed) {
      failures = 0;
      status = Status.HEALTHY;
    } else if (!inStartPeriod() && ++failures >= retries) {
      status = Status.UNHEALTHY;
    }
  }

  void cancel() {
    if (check != null && check.isAlive()) {
      check.descendants().forEach(ProcessHandle::destroyForcibly);
      check.destroy();
    }
    check = null;
  }
}
