package network.assay.oracle.models.llama;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import network.assay.oracle.inference.manifest.ModelException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The GPUs that llama.cpp can use, and the memory that is free. */
public final class Devices {
  private static final Logger LOG = LoggerFactory.getLogger(Devices.class);
  private static final Pattern GPU =
      Pattern.compile("(?m)^\\s+(\\w+): (.+) \\([1-9]\\d* MiB, (\\d{1,9}) MiB free\\)");
  private static final Pattern AVAILABLE = Pattern.compile("MemAvailable:\\s+(\\d+) kB");
  private static final List<Path> DRIVERS = List.of(Path.of("/dev/nvidiactl"), Path.of("/dev/kfd"));
  private static final int OUTPUT_BYTES_MAX = 1 << 20;

  /** One device, with a name such as {@code CUDA0}. */
  public record Gpu(String name, String description, long freeBytes) {}

  private Devices() {}

  /** Lists the GPUs, and warns if the machine has one that this installation cannot use. */
  public static List<Gpu> gpus(LlamaInstallation installation) {
    return gpus(installation, Map.of());
  }

  private static List<Gpu> gpus(LlamaInstallation installation, Map<String, String> environment) {
    List<Gpu> gpus;
    try {
      ProcessBuilder builder =
          new ProcessBuilder(installation.server().toString(), "--list-devices");
      builder.environment().putAll(environment);
      Process process = builder.redirectErrorStream(true).start();
      var _ =
          process
              .onExit()
              .completeOnTimeout(process, 2, TimeUnit.MINUTES)
              .thenRun(process.toHandle()::destroyForcibly);
      gpus = parse(new String(process.getInputStream().readNBytes(OUTPUT_BYTES_MAX), UTF_8));
    } catch (IOException e) {
      throw new ModelException("llama-server cannot list its devices: " + e.getMessage(), e);
    }
    if (gpus.isEmpty() && DRIVERS.stream().anyMatch(Files::exists)) {
      LOG.warn(
          "This machine has a GPU, but {} cannot use it. Chat models run on the CPU. Check that this user can open the GPU. If so, install a build of llama.cpp for it, and set ASSAY_LLAMA_HOME.",
          installation.server());
    }
    return gpus;
  }

  static List<Gpu> parse(String listing) {
    return GPU.matcher(listing)
        .results()
        .map(line -> new Gpu(line.group(1), line.group(2), Long.parseLong(line.group(3)) << 20))
        .toList();
  }

  /**
   * Like {@link #select}, but also takes NVIDIA's UUIDs, which then become the GPUs' names. A build
   * for the CPU ignores UUIDs.
   */
  public static List<Gpu> choose(LlamaInstallation installation, List<String> wanted) {
    List<Gpu> present = gpus(installation, environment(wanted));
    if (!areUuids(wanted)) {
      return select(present, wanted);
    }
    List<Gpu> cuda = present.stream().filter(gpu -> gpu.name().startsWith("CUDA")).toList();
    if (!present.isEmpty() && cuda.size() != wanted.size()) {
      throw new ModelException(
          "llama.cpp does not find %s through CUDA. Set the model's gpus to some of %s."
              .formatted(wanted, present.stream().map(Gpu::name).toList()));
    }
    return IntStream.range(0, cuda.size())
        .mapToObj(i -> new Gpu(wanted.get(i), cuda.get(i).description(), cuda.get(i).freeBytes()))
        .toList();
  }

  /** Whether there are names, and all are NVIDIA's UUIDs. */
  public static boolean areUuids(List<String> names) {
    return !names.isEmpty() && names.stream().allMatch(name -> name.startsWith("GPU-"));
  }

  /** llama.cpp takes no UUIDs, so CUDA hides the other GPUs from it. */
  static Map<String, String> environment(List<String> names) {
    return areUuids(names) ? Map.of("CUDA_VISIBLE_DEVICES", String.join(",", names)) : Map.of();
  }

  /** The value of {@code --device} in that {@link #environment}. */
  static String argument(List<String> names) {
    if (areUuids(names)) {
      return String.join(",", IntStream.range(0, names.size()).mapToObj(i -> "CUDA" + i).toList());
    }
    return names.isEmpty() ? "none" : String.join(",", names);
  }

  /** The GPUs with these names or positions, or all if none is named. */
  public static List<Gpu> select(List<Gpu> present, List<String> wanted) {
    return wanted.isEmpty()
        ? present
        : wanted.stream().map(name -> find(present, name)).distinct().toList();
  }

  private static Gpu find(List<Gpu> present, String name) {
    return present.stream()
        .filter(gpu ->
            gpu.name().equalsIgnoreCase(name)
                || name.equals(Integer.toString(present.indexOf(gpu))))
        .findFirst()
        .orElseThrow(() ->
            new ModelException(
                "llama.cpp has no GPU \"%s\". It lists %s."
                    .formatted(
                        name,
                        present.isEmpty() ? "none" : present.stream().map(Gpu::name).toList())));
  }

  /** The free memory of these GPUs. With none, that of the machine or its container. */
  public static long freeBytes(List<Gpu> gpus) {
    if (!gpus.isEmpty()) {
      return gpus.stream().mapToLong(Gpu::freeBytes).sum();
    }
    long total =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    try {
      Matcher available = AVAILABLE.matcher(Files.readString(Path.of("/proc/meminfo")));
      return available.find() ? Math.min(total, Long.parseLong(available.group(1)) << 10) : total;
    } catch (IOException notLinux) {
      return total;
    }
  }
}
