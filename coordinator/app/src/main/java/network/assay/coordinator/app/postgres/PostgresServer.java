package network.assay.coordinator.app.postgres;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.service.InstalledPostgres;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.support.AtomicWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.FileSystemUtils;

/**
 * An embedded PostgreSQL server in one folder. It is durable: {@code fsync} and {@code
 * synchronous_commit} are on, and its data is never deleted. The usual embedded launchers turn both
 * off and orphan the server when their process is killed, so this class starts the installed
 * PostgreSQL programs itself.
 *
 * <p>A file lock, which is released when its process exits, gives the folder one owner at a time.
 * If the new owner finds that a killed owner's server is still running, it adopts that server, or
 * stops it if it does not respond.
 *
 * <p>The server listens only on 127.0.0.1, on a free port, and requires a password that only the
 * folder's owner can read.
 */
public final class PostgresServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PostgresServer.class);
  private static final Duration INITDB_MAX = Duration.ofSeconds(90);

  private final Path data;
  private final FileChannel lock;
  private final int port;
  private final String password;
  private final boolean adopted;
  private volatile ProcessHandle process;
  private boolean closed;

  private PostgresServer(
      Path data,
      FileChannel lock,
      ProcessHandle process,
      int port,
      String password,
      boolean adopted) {
    this.data = data;
    this.lock = lock;
    this.process = process;
    this.port = port;
    this.password = password;
    this.adopted = adopted;
  }

  /**
   * Starts or adopts the server of a folder, and creates the folder if it is missing.
   *
   * @throws PostgresException if another process owns the folder, or the server does not start
   */
  public static PostgresServer start(Path home) {
    try {
      Path root = Files.createDirectories(home.toAbsolutePath()).toRealPath();
      FileChannel lock = lock(root);
      try {
        return start(root, lock);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw new PostgresException("cannot start the database in " + home.getFileName(), e);
    }
  }

  /** Whether another process, perhaps in a container, runs the server of this folder. */
  public static boolean isOwned(Path home) throws IOException {
    try (FileChannel _ = lock(home)) {
      return false;
    } catch (PostgresException inUse) {
      return true;
    }
  }

  public static void stopLeftOver(Path home) throws IOException {
    Path data = home.resolve("data");
    try (FileChannel _ = lock(home)) {
      PostmasterPid.read(data).flatMap(pid -> pid.process(data)).ifPresent(PostgresProcess::stop);
    }
  }

  public static Connection connect(Path home) throws IOException, SQLException {
    PostmasterPid running =
        PostmasterPid.read(home.resolve("data"))
            .orElseThrow(() -> new PostgresException("The database is starting. Try again."));
    return DriverManager.getConnection(
        PostgresLaunch.url(running.port()),
        PostgresLaunch.USER,
        password(home.resolve("password")));
  }

  private static PostgresServer start(Path root, FileChannel lock) throws IOException {
    Path data = root.resolve("data");
    String password = password(root.resolve("password"));
    if (!Files.exists(data.resolve("PG_VERSION"))) {
      initialise(root, data);
    }
    Optional<PostgresServer> old = adopt(data, lock, password);
    if (old.isPresent()) {
      return old.get();
    }
    int port = LoopbackPorts.reserve();
    ProcessHandle process = PostgresLaunch.run(root, data, port, password);
    return new PostgresServer(data, lock, process, port, password, false);
  }

  private static FileChannel lock(Path root) throws IOException {
    FileChannel channel =
        FileChannel.open(
            root.resolve("owner.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() == null) {
        throw new OverlappingFileLockException();
      }
      return channel;
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw new PostgresException(
          "the database folder "
              + root.getFileName()
              + " is in use by another coordinator; give each its own dataFolder");
    }
  }

  private static String password(Path file) throws IOException {
    // The file can be empty if an older release wrote it on a full disk.
    if (!Files.exists(file) || Files.size(file) == 0) {
      byte[] secret = new byte[24];
      new SecureRandom().nextBytes(secret);
      AtomicWriter.PRIVATE.write(file, HexFormat.of().formatHex(secret));
    }
    return Files.readString(file).strip();
  }

  /** Runs initdb in a temporary folder and renames it, so that a partial folder is never used. */
  private static void initialise(Path root, Path data) throws IOException {
    Path fresh = root.resolve("data-new");
    FileSystemUtils.deleteRecursively(fresh);
    List<String> command = InstalledPostgres.any().command("initdb");
    command.addAll(
        List.of(
            "-D",
            fresh.toString(),
            "-U",
            PostgresLaunch.USER,
            "-E",
            "UTF8",
            "--locale=C",
            "--auth=scram-sha-256",
            "--pwfile=" + root.resolve("password")));
    Process initdb = PostgresProcess.redirected(command, root.resolve("initdb.log")).start();
    try {
      if (!initdb.waitFor(INITDB_MAX.toSeconds(), TimeUnit.SECONDS) || initdb.exitValue() != 0) {
        initdb.destroyForcibly();
        throw new PostgresException("initdb failed; see " + root.getFileName() + "/initdb.log");
      }
    } catch (InterruptedException e) {
      initdb.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new PostgresException("interrupted while initdb ran");
    }
    Files.move(fresh, data, java.nio.file.StandardCopyOption.ATOMIC_MOVE);
  }

  private static Optional<PostgresServer> adopt(Path data, FileChannel lock, String password)
      throws IOException {
    Optional<PostmasterPid> pid = PostmasterPid.read(data);
    Optional<ProcessHandle> process = pid.flatMap(found -> found.process(data));
    if (pid.isEmpty() || process.isEmpty()) {
      // The server may run on the host, where this container cannot see its process. For example, a
      // killed backup command can leave its server running.
      if (pid.isPresent() && PostgresLaunch.answers(pid.get().port(), password)) {
        throw new PostgresException(
            "Process %d outside this container runs the database. Stop it."
                .formatted(pid.get().pid()));
      }
      if (pid.flatMap(found -> ProcessHandle.of(found.pid())).isPresent()) {
        // The process id was reused. PostgreSQL would mistake that process for a running server.
        Files.delete(data.resolve(PostmasterPid.FILE));
      }
      return Optional.empty();
    }
    int port = pid.get().port();
    if (pid.get().ready() && PostgresLaunch.answers(port, password)) {
      LOG.info("adopted the database server {} that an earlier coordinator left", pid.get().pid());
      return Optional.of(new PostgresServer(data, lock, process.get(), port, password, true));
    }
    LOG.warn("the database server {} of an earlier coordinator does not answer", pid.get().pid());
    PostgresProcess.stop(process.get());
    return Optional.empty();
  }

  /**
   * Restarts the server if it has died. It keeps its port, so that clients can reconnect.
   * PostgreSQL recovers the committed data from its write-ahead log.
   *
   * @return whether the server had died and was restarted
   */
  public synchronized boolean revive() {
    if (closed || process.isAlive()) {
      return false;
    }
    LOG.warn("the database server {} died; starting it again", process.pid());
    Path root = Objects.requireNonNull(data.getParent());
    try {
      process = PostgresLaunch.run(root, data, port, password);
      return true;
    } catch (IOException e) {
      throw new PostgresException("the database server died and cannot be started again", e);
    }
  }

  public String jdbcUrl() {
    return PostgresLaunch.url(port);
  }

  public String user() {
    return PostgresLaunch.USER;
  }

  public String password() {
    return password;
  }

  /** Whether the server was already running when this process started. */
  public boolean adopted() {
    return adopted;
  }

  public long pid() {
    return process.pid();
  }

  public Path dataFolder() {
    return data;
  }

  /** Stops the server: open transactions are rolled back, everything committed is on disk. */
  @Override
  public synchronized void close() {
    closed = true;
    PostgresProcess.stop(process);
    try {
      lock.close();
    } catch (IOException e) {
      LOG.warn("the lock of the database folder goes with this process: {}", e.getMessage());
    }
  }
}
