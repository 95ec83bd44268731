package network.assay.coordinator.app.services;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.springframework.util.FileSystemUtils;

/**
 * The folders of Caddy and of the replicas' sockets. Only the coordinator's user can enter them.
 */
public final class ServiceFiles implements AutoCloseable {
  /** A socket's whole path has at most 103 bytes on every system. */
  private static final int FOLDER_BYTES_MAX = 88;

  private final Path folder;
  private final Path sockets;

  public ServiceFiles(Path dataFolder) throws IOException {
    this.folder = Files.createDirectories(dataFolder.resolve("services")).toAbsolutePath();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    Path own = folder.resolve("sockets");
    boolean _ = FileSystemUtils.deleteRecursively(own);
    this.sockets =
        fits(own)
            ? Files.createDirectory(own)
            : Files.createTempDirectory(Path.of("/tmp"), "assay-services");
  }

  /** Caddy reads the path as a network address, in which other characters have a meaning. */
  private static boolean fits(Path path) {
    return path.toString().matches("[\\w./-]{1," + FOLDER_BYTES_MAX + "}");
  }

  Path socket(long number) {
    return sockets.resolve(number + ".sock");
  }

  Path blockList() {
    return folder.resolve("blocked.txt");
  }

  Path caddyfile() {
    return folder.resolve("Caddyfile");
  }

  /** Caddy's certificates, keys and accounts. */
  Path caddyStorage() {
    return folder.resolve("caddy");
  }

  @Override
  public void close() throws IOException {
    boolean _ = FileSystemUtils.deleteRecursively(sockets);
  }
}
