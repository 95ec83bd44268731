package network.assay.agent.runtime.container.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import network.assay.agent.execute.container.SandboxException;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * Reads this machine's Container Device Interface files (CNCF CDI specification 0.5–1.0), which the
 * driver's tools write, for example {@code nvidia-ctk cdi generate}.
 */
public final class Cdi {
  /** The {@code kind} field of the CDI files that the agent writes for its own runs. */
  public static final String RUN_KIND = "network.assay/run";

  private static final int FILE_BYTES_MAX = 4 << 20;
  public static final Path DYNAMIC = Path.of("/var/run/cdi");

  /** The CDI directories by precedence. NVIDIA's service keeps the first one up to date. */
  private static final List<Path> STANDARD = List.of(DYNAMIC, Path.of("/etc/cdi"));

  private final List<Path> folders;

  private Cdi(List<Path> folders) {
    this.folders = List.copyOf(folders);
  }

  public static Cdi defaults() {
    return new Cdi(STANDARD);
  }

  public static Cdi in(Path folder) {
    return new Cdi(List.of(folder));
  }

  /** A device node that a CDI device puts into a container. */
  public record Node(String inside, Path outside) {}

  /** All device names, such as {@code nvidia.com/gpu=0}. */
  public SortedSet<String> names() throws IOException {
    SortedSet<String> names = new TreeSet<>();
    for (Map<?, ?> spec : specs()) {
      for (Object device : list(spec.get("devices"))) {
        if (device instanceof Map<?, ?> map) {
          names.add(spec.get("kind") + "=" + map.get("name"));
        }
      }
    }
    return names;
  }

  /** A device's entry ({@code entry}) and the whole CDI file that lists it ({@code spec}). */
  private record Device(Map<?, ?> spec, Map<?, ?> entry) {}

  private static Optional<Device> find(List<Map<?, ?>> specs, String name) {
    for (Map<?, ?> spec : specs) {
      for (Object device : list(spec.get("devices"))) {
        if (device instanceof Map<?, ?> entry
            && name.equals(spec.get("kind") + "=" + entry.get("name"))) {
          return Optional.of(new Device(spec, entry));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the {@code containerEdits} of the named devices, in order. Edits that a CDI file
   * declares for all of its devices are included only once.
   */
  public List<Map<?, ?>> edits(List<String> names) throws SandboxException, IOException {
    List<Map<?, ?>> specs = specs();
    List<Map<?, ?>> all = new ArrayList<>();
    for (String name : names) {
      Device device =
          find(specs, name)
              .orElseThrow(() -> new SandboxException("No CDI file lists " + name + "."));
      for (Map<?, ?> holder : List.of(device.spec(), device.entry())) {
        if (holder.get("containerEdits") instanceof Map<?, ?> edits && !all.contains(edits)) {
          all.add(edits);
        }
      }
    }
    return all;
  }

  /** Returns the device nodes that a CDI device adds, or empty for an unknown device. */
  public Optional<List<Node>> nodes(String name) throws IOException {
    return find(specs(), name)
        .map(device ->
            Stream.concat(nodes(device.spec()).stream(), nodes(device.entry()).stream()).toList());
  }

  private static List<Node> nodes(Map<?, ?> holder) {
    List<Node> nodes = new ArrayList<>();
    if (holder.get("containerEdits") instanceof Map<?, ?> edits) {
      for (Object entry : list(edits.get("deviceNodes"))) {
        if (entry instanceof Map<?, ?> node && node.get("path") instanceof String path) {
          Object host = node.get("hostPath");
          nodes.add(new Node(path, Path.of(host == null ? path : host.toString())));
        }
      }
    }
    return nodes;
  }

  /** Returns the nodes in a device's own entry, without the nodes shared by its whole CDI file. */
  public List<Node> ownNodes(String name) throws IOException {
    return find(specs(), name).map(device -> nodes(device.entry())).orElse(List.of());
  }

  /**
   * Checks that each node of these devices is in the container and matches the host's node.
   *
   * @param root the container's root as the host sees it
   * @return a description of the first missing node, or empty if all are present
   */
  public Optional<String> missing(List<String> devices, Path root) throws IOException {
    for (String device : devices) {
      Optional<List<Node>> nodes = nodes(device);
      if (nodes.isEmpty() || nodes.get().isEmpty()) {
        return Optional.of("no CDI file of this machine gives " + device + " a device node");
      }
      for (Node node : nodes.get()) {
        Path inside = root.resolve(node.inside().substring(1));
        if (!sameDevice(inside, node.outside())) {
          return Optional.of(
              "%s should provide %s, which is not inside the container"
                  .formatted(device, node.inside()));
        }
      }
    }
    return Optional.empty();
  }

  public static boolean sameDevice(Path inside, Path outside) {
    try {
      return Files.getAttribute(inside, "unix:rdev", LinkOption.NOFOLLOW_LINKS)
              .equals(Files.getAttribute(outside, "unix:rdev"))
          && Files.readAttributes(
                  inside,
                  java.nio.file.attribute.BasicFileAttributes.class,
                  LinkOption.NOFOLLOW_LINKS)
              .isOther();
    } catch (IOException e) {
      return false;
    }
  }

  private List<Map<?, ?>> specs() throws IOException {
    List<Map<?, ?>> specs = new ArrayList<>();
    for (Path folder : folders) {
      if (Files.isDirectory(folder)) {
        try (Stream<Path> files = Files.list(folder).sorted()) {
          for (Path file : files.filter(Cdi::isSpec).toList()) {
            read(file).filter(spec -> !RUN_KIND.equals(spec.get("kind"))).ifPresent(specs::add);
          }
        }
      }
    }
    return specs;
  }

  private static boolean isSpec(Path file) {
    String name = file.toString();
    return name.endsWith(".json") || name.endsWith(".yaml") || name.endsWith(".yml");
  }

  /** Parses a YAML or JSON file. Returns empty if it is missing, malformed or too large. */
  private static Optional<Map<?, ?>> read(Path file) throws IOException {
    try {
      if (Files.size(file) > FILE_BYTES_MAX) {
        return Optional.empty();
      }
      Object document =
          new Yaml(new SafeConstructor(new LoaderOptions())).load(Files.readString(file));
      return document instanceof Map<?, ?> map ? Optional.of(map) : Optional.empty();
    } catch (YAMLException | NoSuchFileException e) {
      return Optional.empty();
    }
  }

  public static List<?> list(@org.jspecify.annotations.Nullable Object value) {
    return value instanceof List<?> list ? list : List.of();
  }
}
