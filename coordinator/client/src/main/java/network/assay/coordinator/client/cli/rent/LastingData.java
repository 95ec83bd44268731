package network.assay.coordinator.client.cli.rent;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ContainerSetup.Mount;
import network.assay.contracts.protocol.internal.ContainerSetup.Source;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.request.ServiceFiles;

/**
 * What a machine's file declares as lasting: its named volumes and its writable local folders.
 *
 * @param localPaths the mounted paths beside the file, by the name of their mount
 */
record LastingData(ServiceFiles files, Map<String, String> localPaths) {
  static final LastingData NONE =
      new LastingData(new ServiceFiles(ContainerSetup.NONE, Map.of()), Map.of());

  private static final int NAME_CHARS_MAX = 63;

  boolean isDeclared() {
    return !volumes().isEmpty() || !folders().isEmpty();
  }

  /** Whether a writable folder has local files, which only a recent agent copies into a volume. */
  boolean needsSeeding() {
    return folders().stream().anyMatch(files.inputs()::containsKey);
  }

  /**
   * The files of a machine with a volume, in which the writable folders are.
   *
   * @param canSeed if false, a folder with local files stays read-only
   */
  ServiceFiles inVolume(boolean canSeed) {
    Set<String> kept = kept(canSeed);
    Map<String, Path> inputs = new LinkedHashMap<>();
    files
        .inputs()
        .forEach((name, path) -> inputs.put(kept.contains(name) ? inVolume(name) : name, path));
    return new ServiceFiles(files.setup().withEachMount(mount -> moved(mount, kept)), inputs);
  }

  private static Mount moved(Mount mount, Set<String> kept) {
    if (mount.source() == Source.VOLUME || !kept.contains(mount.name())) {
      return mount;
    }
    Source source = mount.source() == Source.INPUT ? Source.FOLDER : Source.VOLUME;
    return new Mount(source, inVolume(mount.name()), mount.target(), mount.readOnly());
  }

  private static String inVolume(String name) {
    String prefixed = RentalTerms.FOLDER_PREFIX + name;
    return prefixed.length() <= NAME_CHARS_MAX ? prefixed : name;
  }

  /** Says what is saved in this volume, and what is not. */
  void describe(String volume, boolean canSeed, Consumer<String> say) {
    Set<String> kept = kept(canSeed);
    Stream<String> saved = Stream.concat(volumes().stream(), kept.stream().map(this::shown));
    Stream<String> workspace =
        Stream.of(MachineRequest.WORKSPACE.target())
            .filter(target ->
                files.setup().mounts().stream().noneMatch(each -> each.target().equals(target)));
    say.accept(
        "Saved in the volume %s: %s. Nothing else is saved."
            .formatted(volume, Stream.concat(workspace, saved).collect(Collectors.joining(", "))));
    for (String name : files.inputs().keySet()) {
      say.accept(
          kept.contains(name)
              ? "Your edits in %s are copied into the volume, unless a file has changed on both sides."
                  .formatted(shown(name))
              : readOnly(name));
    }
  }

  /** The writable folders that have local files, by their name for a person. */
  Map<String, Path> seededFolders() {
    Map<String, Path> seeded = new TreeMap<>();
    for (String name : folders()) {
      Optional.ofNullable(files.inputs().get(name))
          .ifPresent(path -> seeded.put(shown(name), path));
    }
    return seeded;
  }

  /** The volume's name for a local folder, given by its path here or on the machine. */
  String mountOf(String folder) {
    Path wanted = Path.of(folder).normalize();
    return localMounts()
        .filter(mount -> kept(true).contains(mount.name()))
        .filter(mount ->
            wanted.equals(Path.of(shown(mount.name())).normalize())
                || wanted.equals(Path.of(mount.target())))
        .map(mount -> inVolume(mount.name()))
        .findFirst()
        .orElseThrow(() ->
            new ConsumerException(
                "MISSING_OPTION",
                "--overwrite takes one of these folders: "
                    + String.join(", ", seededFolders().keySet())));
  }

  /** Says what a machine without a volume loses. */
  void describeWithoutVolume(Consumer<String> say) {
    List<String> lost =
        Stream.concat(volumes().stream(), kept(false).stream().map(this::shown)).toList();
    if (!lost.isEmpty()) {
      say.accept(
          "Warning: without a volume, nothing is saved. Lost with each machine: %s. See --volume."
              .formatted(String.join(", ", lost)));
    }
    files.inputs().keySet().forEach(name -> say.accept(readOnly(name)));
  }

  private String readOnly(String name) {
    boolean asksToWrite =
        localMounts().anyMatch(each -> each.name().equals(name) && !each.readOnly());
    return "%s%s is sent, is read-only on the machine, and is not saved."
        .formatted(asksToWrite ? "Warning: " : "", shown(name));
  }

  private String shown(String name) {
    String path = localPaths.getOrDefault(name, name);
    return path.startsWith(".") ? path : "./" + path;
  }

  private List<String> volumes() {
    return files
        .setup()
        .allMounts()
        .filter(mount -> mount.source() == Source.VOLUME)
        .map(Mount::name)
        .distinct()
        .toList();
  }

  private Set<String> kept(boolean canSeed) {
    Set<String> kept = folders();
    kept.removeIf(name -> !canSeed && files.inputs().containsKey(name));
    return kept;
  }

  /** The local folders that at least one service may write. */
  private Set<String> folders() {
    return localMounts()
        .filter(mount -> !mount.readOnly() && !isFile(mount.name()))
        .map(Mount::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private boolean isFile(String name) {
    Path sent = files.inputs().get(name);
    return sent != null && !Files.isDirectory(sent);
  }

  private Stream<Mount> localMounts() {
    return files.setup().allMounts().filter(mount -> mount.source() != Source.VOLUME);
  }
}
