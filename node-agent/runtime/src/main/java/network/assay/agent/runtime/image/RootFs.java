package network.assay.agent.runtime.image;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.files.Utf8Paths;
import network.assay.contracts.protocol.image.ImageManifest;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Unpacks an image's layers into a folder that becomes a container's root. Layers are untrusted, so
 * every path and symbolic link is resolved within that folder, as it would be in the container.
 */
public final class RootFs {
  private static final int ENTRIES_MAX = 1_000_000;
  private static final int HOPS_MAX = 40;
  private static final String WHITEOUT = ".wh.";
  private static final String OPAQUE = ".wh..wh..opq";

  private final Path root;
  private final int owner;

  /** The paths written by the current layer. That layer's whiteouts do not delete these paths. */
  private final Set<Path> ofLayer = new HashSet<>();

  /** The folders' modification times. They are set last, because adding a file changes them. */
  private final Map<Path, FileTime> folderTimes = new HashMap<>();

  private RootFs(Path root, int owner) {
    this.root = root;
    this.owner = owner;
  }

  /** Unpacks all layers; every file belongs to {@code owner}. */
  public static void unpack(OciImage image, Path root, int owner)
      throws IOException, ImageRefusedException {
    Files.createDirectories(root);
    RootFs target = new RootFs(root.toRealPath(), owner);
    target.chown(target.root);
    for (ImageManifest.Blob layer : image.layers()) {
      try (InputStream in = OciImage.open(image.folder(), layer);
          TarArchiveInputStream tar =
              new TarArchiveInputStream(in, StandardCharsets.UTF_8.name())) {
        target.layer(tar);
      }
    }
    for (String place : List.of("proc", "dev", "tmp", "assay", "assay/in", "assay/out")) {
      target.folder(target.within(place));
    }
    target.hosts();
    target.passwd();
    target.restoreFolderTimes();
  }

  /** Sets the folders' times. Skips paths that contain a link, which could leave the root. */
  private void restoreFolderTimes() throws IOException {
    for (Map.Entry<Path, FileTime> each : folderTimes.entrySet()) {
      Path place = each.getKey();
      if (Files.isDirectory(place) && place.toRealPath().equals(place)) {
        Files.setLastModifiedTime(place, each.getValue());
      }
    }
  }

  /** Makes /etc/hosts a regular file, so that a link cannot redirect the mount on top of it. */
  private void hosts() throws IOException, ImageRefusedException {
    Path place = within("etc/hosts");
    folder(above(place));
    if (!Files.isRegularFile(place, LinkOption.NOFOLLOW_LINKS)) {
      StateFiles.removeAll(place);
      chown(Files.createFile(place));
    }
  }

  /** Creates an /etc/passwd with a root user, if the image has none. */
  private void passwd() throws IOException, ImageRefusedException {
    Path place = within("etc/passwd");
    if (!Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
      chown(Files.writeString(place, "root:x:0:0:root:/tmp:/bin/sh\n"));
    }
  }

  private void layer(TarArchiveInputStream tar) throws IOException, ImageRefusedException {
    ofLayer.clear();
    int entries = 0;
    for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
      entries++;
      if (entries > ENTRIES_MAX) {
        throw ImageRefusedException.mismatch("A layer has more than " + ENTRIES_MAX + " files.");
      }
      entry(tar, entry);
    }
  }

  private void entry(TarArchiveInputStream tar, TarArchiveEntry entry)
      throws IOException, ImageRefusedException {
    Path place = within(entry.getName());
    if (place.equals(root)) {
      return;
    }
    String name = Utf8Paths.text(place.getFileName());
    Path parent = above(place);
    if (name.equals(OPAQUE)) {
      removeLowerIn(parent);
    } else if (name.startsWith(WHITEOUT)) {
      removeLower(whiteout(parent, name));
    } else {
      folder(parent);
      put(tar, entry, place);
      for (Path at = place; !at.equals(root) && !ofLayer.contains(at); at = above(at)) {
        ofLayer.add(at);
      }
    }
  }

  /** Returns the file that a deletion marker (whiteout) names. Rejects "." and "..". */
  private static Path whiteout(Path parent, String name) throws ImageRefusedException {
    String target = name.substring(WHITEOUT.length());
    if (target.isEmpty() || target.equals(".") || target.equals("..")) {
      throw ImageRefusedException.mismatch("A layer has a whiteout that names no file.");
    }
    return parent.resolve(Utf8Paths.of(target));
  }

  private void put(TarArchiveInputStream tar, TarArchiveEntry entry, Path place)
      throws IOException, ImageRefusedException {
    boolean wasFolder = Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS);
    if (!(entry.isDirectory() && wasFolder)) {
      StateFiles.removeAll(place);
    }
    if (entry.isDirectory()) {
      folder(place);
      mode(place, entry.getMode());
      folderTimes.put(place, entry.getLastModifiedTime());
    } else if (entry.isSymbolicLink()) {
      Path _ = Files.createSymbolicLink(place, Utf8Paths.of(entry.getLinkName()));
      chown(place);
      time(place, entry);
    } else if (entry.isLink()) {
      Path target = within(entry.getLinkName());
      if (!Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)) {
        throw ImageRefusedException.mismatch(
            "A layer has a link to a file that is not in the image.");
      }
      Path _ = Files.createLink(place, target);
    } else if (entry.isFile()) {
      try (OutputStream out = Files.newOutputStream(place)) {
        long _ = tar.transferTo(out);
      }
      chown(place);
      mode(place, entry.getMode());
      time(place, entry);
    }
    // Devices and FIFOs are skipped. The engine adds the necessary ones at run time.
  }

  private static Path above(Path place) {
    return Objects.requireNonNull(place.getParent());
  }

  private void folder(Path place) throws IOException {
    Deque<Path> missing = new ArrayDeque<>();
    for (Path at = place; !Files.isDirectory(at, LinkOption.NOFOLLOW_LINKS); at = above(at)) {
      missing.push(at);
    }
    for (Path at : missing) {
      StateFiles.removeAll(at);
      Path _ = Files.createDirectory(at);
      chown(at);
      mode(at, 0755);
    }
  }

  /** Restores a file's modification time, because Python recompiles modules whose time differs. */
  private static void time(Path place, TarArchiveEntry entry) throws IOException {
    Files.getFileAttributeView(place, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setTimes(entry.getLastModifiedTime(), null, null);
  }

  /** Applies a deletion marker: removes the path, except for what the current layer wrote. */
  private void removeLower(Path place) throws IOException {
    if (ofLayer.contains(place)) {
      removeLowerIn(place);
    } else {
      StateFiles.removeAll(place);
    }
  }

  private void removeLowerIn(Path folder) throws IOException {
    if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      List<Path> children;
      try (var all = Files.list(folder)) {
        children = all.toList();
      }
      for (Path child : children) {
        removeLower(child);
      }
    }
  }

  private void chown(Path place) throws IOException {
    Files.setAttribute(place, "unix:uid", owner, LinkOption.NOFOLLOW_LINKS);
    Files.setAttribute(place, "unix:gid", owner, LinkOption.NOFOLLOW_LINKS);
  }

  /** Sets the permissions without setuid, setgid or sticky bits. The owner can always read. */
  private static void mode(Path place, int mode) throws IOException {
    Set<PosixFilePermission> permissions = EnumSet.of(PosixFilePermission.OWNER_READ);
    PosixFilePermission[] all = {
      PosixFilePermission.OTHERS_EXECUTE,
      PosixFilePermission.OTHERS_WRITE,
      PosixFilePermission.OTHERS_READ,
      PosixFilePermission.GROUP_EXECUTE,
      PosixFilePermission.GROUP_WRITE,
      PosixFilePermission.GROUP_READ,
      PosixFilePermission.OWNER_EXECUTE,
      PosixFilePermission.OWNER_WRITE,
      PosixFilePermission.OWNER_READ
    };
    for (int bit = 0; bit < all.length; bit++) {
      if ((mode & 1 << bit) != 0) {
        permissions.add(all[bit]);
      }
    }
    if (Files.isDirectory(place)) {
      permissions.addAll(PosixFilePermissions.fromString("rwx------"));
    }
    Files.setPosixFilePermissions(place, permissions);
  }

  /** Resolves a path inside the root, following links in all components but the last. */
  private Path within(String name) throws IOException, ImageRefusedException {
    Deque<String> left = new ArrayDeque<>(Arrays.asList(name.split("/", -1)));
    Path at = root;
    int hops = 0;
    while (!left.isEmpty()) {
      String part = left.pop();
      if (part.isEmpty() || part.equals(".")) {
        continue;
      }
      if (part.equals("..")) {
        at = at.equals(root) ? root : above(at);
        continue;
      }
      Path next = at.resolve(Utf8Paths.of(part));
      boolean last = left.stream().allMatch(rest -> rest.isEmpty() || rest.equals("."));
      if (last || !Files.isSymbolicLink(next)) {
        at = next;
        continue;
      }
      hops++;
      if (hops > HOPS_MAX) {
        throw ImageRefusedException.mismatch("A layer has a loop of symbolic links.");
      }
      String target = Utf8Paths.text(Files.readSymbolicLink(next));
      at = target.startsWith("/") ? root : at;
      List<String> parts = Arrays.asList(target.split("/", -1)).reversed();
      parts.forEach(left::push);
    }
    return at;
  }

  /** Returns whether a path, resolved as in the container, is an executable file. */
  public static boolean has(Path root, String command) throws IOException {
    return place(root, command)
        .filter(at -> Files.isRegularFile(at, LinkOption.NOFOLLOW_LINKS) && Files.isExecutable(at))
        .isPresent();
  }

  /** Returns whether a path, resolved as in the container, is a directory. */
  public static boolean hasFolder(Path root, String folder) throws IOException {
    return place(root, folder)
        .filter(at -> Files.isDirectory(at, LinkOption.NOFOLLOW_LINKS))
        .isPresent();
  }

  private static Optional<Path> place(Path root, String inside) throws IOException {
    try {
      RootFs fs = new RootFs(root.toRealPath(), 0);
      // within() does not follow a link in the last component, so append a dummy component.
      return Optional.of(above(fs.within(inside + "/.assay-none")));
    } catch (ImageRefusedException e) {
      return Optional.empty();
    }
  }
}
