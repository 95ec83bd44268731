package network.assay.coordinator.client.spec;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * How a Compose file is read.
 *
 * @param overrides further files, merged over the first in this order
 * @param envFiles replace the project's .env
 * @param allowOutside whether paths outside the first file's folder may be read and sent
 * @param shell the environment variables that the file may use
 * @param isPrivate tells the files that are never sent
 * @param progress is told when Docker Compose is installed
 */
public record ComposeOptions(
    List<Path> overrides,
    List<String> profiles,
    List<Path> envFiles,
    boolean allowOutside,
    Map<String, String> shell,
    Predicate<Path> isPrivate,
    Consumer<String> progress) {
  public static final ComposeOptions NONE =
      new ComposeOptions(List.of(), List.of(), List.of(), false, Map.of(), _ -> false, _ -> {});

  List<String> activeProfiles() {
    return profiles.isEmpty()
        ? List.of(shell.getOrDefault("COMPOSE_PROFILES", "").split(" *, *", -1))
        : profiles;
  }

  /** The shell's variables may hold secrets. */
  @Override
  public String toString() {
    return "ComposeOptions" + profiles;
  }
}
