package network.assay.contracts.service.compose;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The user of the roles' containers. It is the owner of their folders, because a key must be
 * readable by its owner alone.
 *
 * @param replacesRoot PostgreSQL does not run as root, so root's folders go to the image's user
 */
record ContainerUser(int uid, int gid, boolean replacesRoot) {
  private static final int IMAGE_USER = 10_001;
  private static final String ROLE_FILES = "{*.json,oracle.key,device.key,provider.key,tls.pem}";

  static ContainerUser of(Path folder) throws IOException {
    int uid = (Integer) Files.getAttribute(folder, "unix:uid");
    return uid == 0
        ? new ContainerUser(IMAGE_USER, IMAGE_USER, true)
        : new ContainerUser(uid, (Integer) Files.getAttribute(folder, "unix:gid"), false);
  }

  /** Root can give files to the user that a Compose file names. Anyone else must be that user. */
  static ContainerUser of(Path folder, String ids) throws IOException {
    if (!"root".equals(System.getProperty("user.name"))) {
      return of(folder);
    }
    String[] parts = ids.split(":", 2);
    return new ContainerUser(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), true);
  }

  String ids() {
    return uid + ":" + gid;
  }

  /** PostgreSQL looks up the name of its user. */
  String passwd() {
    return "assay:x:" + ids() + "::/var/lib/assay/data:/bin/sh\n";
  }

  /** Leaves alone whatever else the folder holds. */
  void ownRole(Path folder) throws IOException {
    own(folder);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, ROLE_FILES)) {
      for (Path file : files) {
        own(file);
      }
    }
    ownTree(Files.createDirectories(folder.resolve("data")));
  }

  void ownTree(Path file) throws IOException {
    try {
      own(file);
      if (replacesRoot && Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(file)) {
          for (Path child : children) {
            ownTree(child);
          }
        }
      }
    } catch (NoSuchFileException _) {
      // A running role has deleted it.
    }
  }

  private void own(Path file) throws IOException {
    if (replacesRoot) {
      Files.setAttribute(file, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
      Files.setAttribute(file, "unix:gid", gid, LinkOption.NOFOLLOW_LINKS);
    }
  }
}
