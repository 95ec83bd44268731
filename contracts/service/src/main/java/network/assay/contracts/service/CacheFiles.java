package network.assay.contracts.service;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import network.assay.contracts.client.rpc.LogReader;
import network.assay.contracts.client.rpc.ScanProgress;

/** File operations for caches that threads and processes share and that must survive a crash. */
public final class CacheFiles {
  private static final int DEPTH_MAX = 4;
  private static final int LISTED_MAX = 100_000;
  private static final Map<Path, ReentrantLock> LOCKS = new ConcurrentHashMap<>();

  /** Work on files. */
  public interface Action<T> {
    T run() throws IOException;
  }

  private CacheFiles() {}

  /** A variable of the environment, unless it is unset or blank. */
  public static Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name))
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }

  /** {@code ${XDG_CACHE_HOME:-~/.cache}}. */
  public static Path cacheHome(Map<String, String> environment) {
    String home = variable(environment, "HOME").orElse(System.getProperty("user.home"));
    return variable(environment, "XDG_CACHE_HOME").map(Path::of).orElse(Path.of(home, ".cache"));
  }

  /** Makes a command's long searches of the chain show their progress and keep their position. */
  public static void resumeSearches() {
    ScanProgress.reportTo(System.err::println);
    LogReader.keepScansIn(Optional.of(cacheHome(System.getenv()).resolve("assay/events")));
  }

  /** Runs the action while no other thread or process holds the lock file. Not reentrant. */
  public static <T> T locked(Path lockFile, Action<T> action) throws IOException {
    Path file = createParent(lockFile).toRealPath().resolve(lockFile.getFileName());
    // A file lock belongs to the whole process, so threads need a lock of their own.
    ReentrantLock threads = LOCKS.computeIfAbsent(file, _ -> new ReentrantLock());
    try {
      threads.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Interrupted while waiting for " + file + ".", e);
    }
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = channel.lock()) {
      return action.run();
    } finally {
      threads.unlock();
    }
  }

  /** Creates the folder that holds the file, and returns it. */
  public static Path createParent(Path file) throws IOException {
    Path parent = Objects.requireNonNull(file.toAbsolutePath().getParent());
    return Files.isDirectory(parent) ? parent : Files.createDirectories(parent);
  }

  /** The sorted relative paths of the files in a folder, without hidden ones. */
  public static List<String> list(Path folder) throws IOException {
    Path real = folder.toRealPath();
    try (Stream<Path> paths = Files.walk(real, DEPTH_MAX)) {
      return paths
          .limit(LISTED_MAX)
          .filter(Files::isRegularFile)
          .map(path -> real.relativize(path).toString().replace(File.separatorChar, '/'))
          .filter(path -> !path.startsWith(".") && !path.contains("/."))
          .sorted()
          .toList();
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Deletes a folder if it exists. Does not follow symbolic links. */
  public static void deleteTree(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> paths = Files.walk(folder)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }
}
