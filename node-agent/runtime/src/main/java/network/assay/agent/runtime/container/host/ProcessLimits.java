package network.assay.agent.runtime.container.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The agent's own resource limits, which its containers cannot exceed. */
public final class ProcessLimits {
  private static final long FALLBACK = 1_024;

  private ProcessLimits() {}

  /** The hard limit with a name such as "Max open files", or {@code max} if that is lower. */
  public static long hardLimit(String name, long max) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
      if (line.startsWith(name)) {
        String hard = line.substring(name.length()).strip().split(" +", -1)[1];
        return hard.equals("unlimited") ? max : Math.min(max, Long.parseLong(hard));
      }
    }
    return FALLBACK;
  }
}
