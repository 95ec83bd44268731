package network.assay.coordinator.client.cli.serve;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.rent.MachineOptions;
import network.assay.coordinator.client.service.internal.Definition;
import network.assay.coordinator.client.service.internal.Revision;
import picocli.CommandLine.Model.CommandSpec;

/**
 * What a command line says about a service.
 *
 * @param options the values of its options that define a service, by name
 */
record ServiceCommandLine(Map<String, List<String>> options, MachineOptions.Target target) {
  private static final Set<String> PATHS = Set.of("--input", "--override", "--env-file");
  private static final Set<String> OF_FILES =
      Set.of("--override", "--env-file", "--profile", "--with-image");
  private static final String IMAGE = "--image";
  private static final String VOLUME = "--volume";
  private static final String NO_VOLUME = "--no-volume";

  static ServiceCommandLine of(CommandSpec spec, ServeOptions options, List<String> words) {
    MachineOptions.Target target = options.machine().target(words, spec, List.of());
    if (!target.command().isEmpty()
        && !spec.commandLine().getParseResult().originalArgs().contains("--")) {
      throw new ConsumerException(
          "MISSING_OPTION",
          "Give either --image or one file, and put a command after --. Unexpected: " + words);
    }
    return new ServiceCommandLine(
        ServeOptions.givenIn(spec.commandLine().getParseResult()), target);
  }

  boolean isEmpty() {
    return options.isEmpty() && !changesMachines();
  }

  /** Whether it names what runs, and so can define a service alone. */
  boolean isComplete() {
    return options.containsKey(IMAGE) || target.file().isPresent();
  }

  boolean changesMachines() {
    return !ServeOptions.SETTINGS.containsAll(options.keySet())
        || target.file().isPresent()
        || !target.command().isEmpty();
  }

  /** Refuses a full command line that would silently lose a volume, or another earlier option. */
  void requireAllOf(Definition settings, Revision.Arguments earlier) {
    Set<String> omitted = new TreeSet<>(earlier.options().keySet());
    omitted.addAll(settings.options().keySet());
    omitted.removeAll(options.keySet());
    omitted.remove(IMAGE);
    if (!omitted.isEmpty()) {
      throw new ConsumerException(
          "SERVICE_EXISTS",
          "The service exists, and also has %s. Give that again, or add --replace to drop it. assay serve update keeps it."
              .formatted(String.join(", ", omitted)));
    }
  }

  /** Takes everything that it does not say from the earlier command line. */
  ServiceCommandLine over(Definition settings, Revision.Arguments earlier) {
    Map<String, List<String>> merged = new TreeMap<>(earlier.options());
    merged.putAll(settings.options());
    Optional<String> file = earlier.file();
    List<String> command = target.command().isEmpty() ? earlier.command() : target.command();
    if (target.file().isPresent()) {
      merged.remove(IMAGE);
      file = target.file();
      command = List.of();
    } else if (options.containsKey(IMAGE)) {
      merged.keySet().removeAll(OF_FILES);
      file = Optional.empty();
    } else if (file.isPresent() && !command.isEmpty()) {
      throw new ConsumerException(
          "INVALID_SERVICE", "This service has its command in " + file.get() + ".");
    }
    merged.keySet().removeAll(options.keySet());
    if (options.containsKey(NO_VOLUME)) {
      merged.keySet().removeAll(Set.of(VOLUME, "--volume-size"));
    } else if (options.containsKey(VOLUME)) {
      merged.remove(NO_VOLUME);
    }
    boolean inheritsPaths =
        merged.keySet().stream().anyMatch(PATHS::contains)
            || (file.isPresent() && target.file().isEmpty());
    if (changesMachines() && inheritsPaths) {
      requireFolder(earlier.folder());
    }
    merged.putAll(options);
    return new ServiceCommandLine(merged, new MachineOptions.Target(file, command));
  }

  private static void requireFolder(String folder) {
    if (!currentFolder().equals(folder)) {
      throw new ConsumerException(
          "WRONG_FOLDER",
          "The service's files are read again, so run this in %s, or name them again."
              .formatted(folder));
    }
  }

  private static String currentFolder() {
    return Path.of("").toAbsolutePath().toString();
  }

  Map<String, List<String>> settings() {
    Map<String, List<String>> settings = new TreeMap<>(options);
    settings.keySet().retainAll(ServeOptions.SETTINGS);
    return settings;
  }

  Revision.Arguments toArguments() {
    Map<String, List<String>> others = new TreeMap<>(options);
    others.keySet().removeAll(ServeOptions.SETTINGS);
    others.remove(MachineOptions.OVERWRITE);
    return new Revision.Arguments(currentFolder(), others, target.file(), target.command());
  }
}
