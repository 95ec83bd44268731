package network.assay.agent.runtime.cgroup;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Manages this machine's cgroups. Version 1 has a directory per hierarchy; version 2 has one. */
public final class Cgroups {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");

  private Cgroups() {}

  static boolean isUnified() {
    return Files.exists(ROOT.resolve("cgroup.controllers"));
  }

  /** Returns the mount points of the cgroup hierarchies, without symbolic links. */
  static List<Path> hierarchies() throws IOException {
    if (isUnified()) {
      return List.of(ROOT);
    }
    List<Path> found = new ArrayList<>();
    try (Stream<Path> children = Files.list(ROOT)) {
      children
          .filter(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
          .forEach(found::add);
    }
    return found;
  }

  /** Kills the processes of a cgroup and its children, and removes them in all hierarchies. */
  public static void remove(String name) throws IOException, InterruptedException {
    for (Path hierarchy : hierarchies()) {
      removeBelow(hierarchy.resolve(name));
    }
  }

  private static void removeBelow(Path group) throws IOException, InterruptedException {
    if (!Files.isDirectory(group, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (Stream<Path> children = Files.list(group)) {
      for (Path child : children.filter(Files::isDirectory).toList()) {
        removeBelow(child);
      }
    }
    ManualCgroup.killIn(List.of(group));
    try {
      Files.delete(group);
    } catch (DirectoryNotEmptyException e) {
      // Ignore: a child cgroup was created meanwhile. (Kernel files never block the removal.)
    }
  }
}
