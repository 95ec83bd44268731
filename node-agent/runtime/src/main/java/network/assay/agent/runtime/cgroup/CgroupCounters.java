package network.assay.agent.runtime.cgroup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.agent.execute.container.Counters;

/**
 * Reads the kernel's usage counters of a cgroup, in version 1 or 2 format (kernel documentation,
 * admin-guide/cgroup-v1 and cgroup-v2). A counter that cannot be read is left empty.
 */
public final class CgroupCounters {
  public static final Set<String> FILES =
      Set.of(
          "cpuacct.usage",
          "memory.max_usage_in_bytes",
          "memory.oom_control",
          "blkio.throttle.io_service_bytes",
          "cpu.stat",
          "memory.peak",
          "memory.events",
          "io.stat",
          "pids.peak",
          "pids.events");

  private static final Pattern IO_V2 = Pattern.compile("\\b[rw]bytes=(\\d+)");
  private static final int FILE_MAX = 64 * 1024;

  private CgroupCounters() {}

  /** Parses the counters from a map of file names to file contents. */
  static Counters parse(Map<String, String> files) {
    return new Counters(
        first(
            number(files.get("cpuacct.usage")), scaled(field(files.get("cpu.stat"), "usage_usec"))),
        first(number(files.get("memory.max_usage_in_bytes")), number(files.get("memory.peak"))),
        number(files.get("pids.peak")),
        field(files.get("pids.events"), "max"),
        first(
            field(files.get("memory.oom_control"), "oom_kill"),
            field(files.get("memory.events"), "oom_kill")),
        io(files));
  }

  /**
   * Parses the counter files that the container runtime's wrapper script saved. Each file appears
   * as a line {@code == name}, followed by its content.
   */
  public static Counters parseSaved(String saved) {
    Map<String, String> files = new HashMap<>();
    for (String part : saved.split("(?m)^== ", -1)) {
      int end = part.indexOf('\n');
      if (end > 0 && FILES.contains(part.substring(0, end))) {
        files.merge(part.substring(0, end), part.substring(end + 1), CgroupCounters::longer);
      }
    }
    return parse(files);
  }

  private static String longer(String one, String other) {
    return one.length() >= other.length() ? one : other;
  }

  /** Returns the cgroup directories of a process, as the host sees them. */
  public static List<Path> groups(long pid) throws IOException {
    List<Path> found = new ArrayList<>();
    Path file = Path.of("/proc", Long.toString(pid), "cgroup");
    List<String> lines;
    try {
      lines = Files.readAllLines(file);
    } catch (IOException e) {
      if (Files.exists(file)) {
        throw e;
      }
      return List.of(); // The process exited before or during the read.
    }
    for (String line : lines) {
      String[] parts = line.split(":", 3);
      Path root = Path.of("/sys/fs/cgroup");
      for (String controller : parts[1].split(",", -1)) {
        found.add(root.resolve(controller).resolve(parts[2].substring(1)));
      }
    }
    return found.stream().filter(Files::isDirectory).distinct().toList();
  }

  /** Reads the counters from a cgroup's directories, one for each hierarchy. */
  public static Counters read(Iterable<Path> folders) {
    Map<String, String> files = new HashMap<>();
    for (Path folder : folders) {
      for (String name : FILES) {
        Path file = folder.resolve(name);
        try {
          if (Files.isReadable(file)) {
            String text = Files.readString(file);
            files.merge(
                name, text.substring(0, Math.min(text.length(), FILE_MAX)), CgroupCounters::longer);
          }
        } catch (IOException e) {
          // The file is gone or unreadable, so its counter stays unknown.
        }
      }
    }
    return parse(files);
  }

  private static OptionalLong io(Map<String, String> files) {
    OptionalLong v1 = field(files.get("blkio.throttle.io_service_bytes"), "Total");
    String v2 = files.get("io.stat");
    if (v1.isPresent() || v2 == null) {
      return v1;
    }
    long sum = 0;
    Matcher found = IO_V2.matcher(v2);
    while (found.find()) {
      sum += number(found.group(1)).orElse(0);
    }
    return OptionalLong.of(sum);
  }

  private static OptionalLong first(OptionalLong one, OptionalLong other) {
    return one.isPresent() ? one : other;
  }

  private static OptionalLong scaled(OptionalLong micros) {
    return micros.isPresent() ? OptionalLong.of(micros.getAsLong() * 1_000) : micros;
  }

  private static OptionalLong field(@org.jspecify.annotations.Nullable String text, String name) {
    if (text == null) {
      return OptionalLong.empty();
    }
    for (String line : text.lines().toList()) {
      if (line.startsWith(name + " ")) {
        return number(line.substring(name.length() + 1));
      }
    }
    return OptionalLong.empty();
  }

  private static OptionalLong number(@org.jspecify.annotations.Nullable String text) {
    try {
      return text == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text.strip()));
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }
}
