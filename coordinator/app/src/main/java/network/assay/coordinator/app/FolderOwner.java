package network.assay.coordinator.app;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Lets root restore into the folder of another user, such as that of a container. */
final class FolderOwner implements AutoCloseable {
  private static final int ALL_MAY_ENTER = 0011;

  private final Path root;
  private final Path data;
  private final List<Path> created;
  private final Map<Path, Integer> modes = new HashMap<>();

  /** Root's PostgreSQL has no privileges, and must be able to reach the data folder. */
  FolderOwner(CoordinatorFolder folder, List<Path> created) throws IOException {
    this.root = folder.root();
    this.data = folder.config().dataFolder();
    this.created = created;
    if (!Files.exists(root)) {
      Files.createDirectories(root);
      Files.setAttribute(root, "unix:mode", 0700);
    }
    if (System.getProperty("user.name").equals("root") && attribute(root, "uid") != 0) {
      for (Path each : List.of(root, Files.createDirectories(data))) {
        modes.putIfAbsent(each, attribute(each, "mode"));
        Files.setAttribute(each, "unix:mode", attribute(each, "mode") | ALL_MAY_ENTER);
      }
    }
  }

  /** Restores the modes, and gives the data folder and the new files to the folder's owner. */
  @Override
  public void close() throws IOException {
    if (modes.isEmpty()) {
      return;
    }
    for (Map.Entry<Path, Integer> folder : modes.entrySet()) {
      Files.setAttribute(folder.getKey(), "unix:mode", folder.getValue());
    }
    try (Stream<Path> tree = Files.walk(data.toRealPath())) {
      for (Path file : Stream.concat(tree, created.stream().flatMap(this::withParents)).toList()) {
        Files.setAttribute(file, "unix:uid", attribute(root, "uid"), NOFOLLOW_LINKS);
        Files.setAttribute(file, "unix:gid", attribute(root, "gid"), NOFOLLOW_LINKS);
      }
    }
  }

  private Stream<Path> withParents(Path file) {
    return Stream.iterate(file, path -> !path.equals(root), Path::getParent);
  }

  private static int attribute(Path file, String name) throws IOException {
    return (Integer) Files.getAttribute(file, "unix:" + name);
  }
}
