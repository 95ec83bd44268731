import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;

/** The CPU time of this process and its descendants. Only Linux also counts ended descendants. */
final class CpuTime {
  private static final long MILLIS_PER_TICK = 10;

  private CpuTime() {}

  static long millis() {
    ProcessHandle self = ProcessHandle.current();
    return Stream.concat(Stream.of(self), self.descendants()).mapToLong(CpuTime::millisOf).sum();
  }

  private static long millisOf(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
      String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      // utime, stime, cutime and cstime; see proc_pid_stat(5).
      return MILLIS_PER_TICK * Arrays.stream(afterName, 11, 15).mapToLong(Long::parseLong).sum();
    } catch (IOException endedOrNotLinux) {
      return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
    }
  }
}
