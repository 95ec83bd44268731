package network.assay.testchain.bench.gateway;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The CPU times of processes in microseconds. They leave out the JIT compiler's, which ends after a
 * service's first hours.
 */
public final class CpuTimes {
  static final String RENDERER = "renderer";

  private CpuTimes() {}

  /** Of a process and its children. */
  public static long totalUs(ProcessHandle process) {
    return Stream.concat(Stream.of(process), process.descendants())
        .mapToLong(CpuTimes::ownUs)
        .sum();
  }

  /** Of a role's JVM, and of each program that it has started. */
  static Map<String, Long> byProgramUs(ProcessHandle jvm) {
    Map<String, Long> times = new HashMap<>(Map.of("JVM", ownUs(jvm)));
    jvm.children().forEach(child -> times.merge(program(child), totalUs(child), Long::sum));
    return times;
  }

  private static String program(ProcessHandle child) {
    String file = new File(child.info().command().orElse("")).getName();
    if (file.startsWith("python")) {
      return RENDERER;
    }
    return file.equals("llama-server") ? file : "other programs";
  }

  private static long ownUs(ProcessHandle process) {
    long totalNs = process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    for (File thread :
        Objects.requireNonNullElse(
            new File("/proc/" + process.pid() + "/task").listFiles(), new File[0])) {
      try {
        if (Files.readString(thread.toPath().resolve("comm")).contains("CompilerThre")) {
          totalNs -=
              Long.parseLong(
                  Files.readString(thread.toPath().resolve("schedstat")).split(" ", -1)[0]);
        }
      } catch (IOException _) {
        // The thread has ended.
      }
    }
    return totalNs / 1_000;
  }
}
