package network.assay.contracts.service.preflight;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.support.PrintableText;
import org.jspecify.annotations.Nullable;

/**
 * Finds the GPUs that a new process could use. It runs nvidia-smi, because this process keeps the
 * library that it has loaded, also after an update of the driver.
 */
public final class GpuDriver {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int OUTPUT_BYTES_MAX = 1 << 14;
  private static final Pattern UUID = Pattern.compile("GPU-[\\p{XDigit}-]{8,}");

  private final Path root;
  private final List<Path> path;
  private @Nullable Process listing;

  /**
   * The GPUs that the driver lists.
   *
   * @param problem why a GPU whose software is installed cannot be used
   */
  public record View(Set<String> gpus, Optional<String> problem) {
    static View failed(String problem) {
      return new View(Set.of(), Optional.of(problem));
    }
  }

  public GpuDriver() {
    this(
        Path.of("/"),
        Stream.of(System.getenv().getOrDefault("PATH", "").split(":")).map(Path::of).toList());
  }

  GpuDriver(Path root, List<Path> path) {
    this.root = root;
    this.path = path;
  }

  /** Blocks for up to 20 s. Not thread-safe. */
  public View look() throws InterruptedException {
    try {
      Optional<Path> program = find("nvidia-smi");
      return program.isPresent() ? nvidia(program.get()) : amd();
    } catch (IOException e) {
      return View.failed("The GPU's driver cannot be checked: " + e.getMessage());
    }
  }

  private Optional<Path> find(String program) {
    return path.stream().map(each -> each.resolve(program)).filter(Files::isExecutable).findFirst();
  }

  private View nvidia(Path program) throws IOException, InterruptedException {
    // A process that hangs in the driver cannot be killed, so no second one is started.
    if (listing == null || !listing.isAlive()) {
      listing = new ProcessBuilder(program.toString(), "-L").redirectErrorStream(true).start();
    }
    if (!listing.waitFor(TIMEOUT)) {
      boolean _ = listing.toHandle().destroyForcibly();
      return View.failed("nvidia-smi does not respond. Reboot if that lasts.");
    }
    String output = new String(listing.getInputStream().readNBytes(OUTPUT_BYTES_MAX), UTF_8);
    Set<String> gpus =
        UUID.matcher(output)
            .results()
            .map(MatchResult::group)
            .collect(Collectors.toCollection(HashSet::new));
    if (gpus.isEmpty() && hasNvidiaCard()) {
      return View.failed(
          "NVIDIA's driver lists no GPU. Load it, or reboot after its update. nvidia-smi says: "
              + PrintableText.of(output.lines().findFirst().orElse("nothing"), " "));
    }
    // CUDA creates this node with a set-user-id program, which a hardened unit disables.
    if (!gpus.isEmpty() && !exists("dev/dxg") && hasNoNewPrivileges()) {
      if (!exists("dev/nvidia-uvm")) {
        return new View(
            gpus, Optional.of("CUDA needs /dev/nvidia-uvm. Run sudo nvidia-modprobe -u -c 0."));
      }
      gpus.add("/dev/nvidia-uvm");
    }
    return new View(gpus, Optional.empty());
  }

  private View amd() {
    if (!exists("dev/kfd") || find("rocm-smi").or(() -> find("amd-smi")).isEmpty()) {
      return new View(Set.of(), Optional.empty());
    }
    return Files.isWritable(root.resolve("dev/kfd"))
        ? new View(Set.of("/dev/kfd"), Optional.empty())
        : View.failed("This user cannot open /dev/kfd. Add it to the group render, and restart.");
  }

  private boolean exists(String file) {
    return Files.exists(root.resolve(file));
  }

  private boolean hasNoNewPrivileges() throws IOException {
    return exists("proc/self/status")
        && Files.readAllLines(root.resolve("proc/self/status")).contains("NoNewPrivs:\t1");
  }

  private boolean hasNvidiaCard() throws IOException {
    return hasNvidiaCard(root.resolve("sys/bus/pci/devices"));
  }

  /** Class 3 is a display controller. One that is bound to vfio-pci belongs to a guest. */
  public static boolean hasNvidiaCard(Path bus) throws IOException {
    if (!Files.isDirectory(bus)) {
      return false;
    }
    try (Stream<Path> devices = Files.list(bus)) {
      for (Path device : devices.toList()) {
        String facts = Files.readString(device.resolve("uevent"));
        if (facts.contains("PCI_ID=10DE")
            && facts.contains("PCI_CLASS=30")
            && !facts.contains("DRIVER=vfio-pci")) {
          return true;
        }
      }
    }
    return false;
  }
}
