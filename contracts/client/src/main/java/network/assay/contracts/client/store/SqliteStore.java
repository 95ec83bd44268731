package network.assay.contracts.client.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/**
 * A store in one SQLite file. It uses a write-ahead log, {@code synchronous=FULL} (commits survive
 * a power failure), foreign keys and file mode 600. A lock file keeps out a second process, because
 * two writers that share a signing key or a chain checkpoint would conflict.
 */
public final class SqliteStore implements Store {
  /** How long to wait for a file lock, such as a backup tool's. Our own writers never compete. */
  private static final int BUSY_TIMEOUT_MS = 5_000;

  /**
   * The size of SQLite's page cache (32 MiB). Job ids are hashes, so the rows that a batch of jobs
   * writes are scattered over many pages.
   */
  private static final int CACHE_PAGES = 8_192;

  private final Path file;
  private final FileChannel lockFile;
  private final Connection connection;
  private final ReentrantLock turn = new ReentrantLock(true);
  private final StoreThread thread;

  /**
   * Whether the next transaction needs an explicit BEGIN. After a full disk or an I/O error, SQLite
   * rolls back by itself. The driver's rollback then fails and does not begin the next transaction,
   * so each later statement would commit on its own.
   */
  private boolean needsBegin;

  private SqliteStore(Path file, FileChannel lockFile, Connection connection) {
    this.file = file;
    this.lockFile = lockFile;
    this.connection = connection;
    this.thread = new StoreThread(String.valueOf(file.getFileName()));
  }

  /**
   * Opens the file, and creates it and its directory if needed.
   *
   * @throws StoreException if another process has locked the file, or it is not a database
   */
  public static SqliteStore open(Path file) {
    Path path = file.toAbsolutePath();
    FileChannel lock = lock(path);
    try {
      makePrivate(path);
      SQLiteConfig config = new SQLiteConfig();
      config.setJournalMode(SQLiteConfig.JournalMode.WAL);
      config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
      config.setBusyTimeout(BUSY_TIMEOUT_MS);
      config.setCacheSize(CACHE_PAGES);
      config.enforceForeignKeys(true);
      config.setTransactionMode(SQLiteConfig.TransactionMode.IMMEDIATE);
      config.setGetGeneratedKeys(false); // Avoids an extra query for the row id after each insert.
      Connection connection = new KeptStatements(path.toString(), config.toProperties());
      SqliteStore store = new SqliteStore(path, lock, connection);
      store.migrate("schema", List.of());
      connection.setAutoCommit(false);
      return store;
    } catch (SQLException | IOException | RuntimeException e) {
      closeQuietly(lock);
      throw e instanceof StoreException s
          ? s
          : new StoreException(
              "cannot open the store " + path.getFileName() + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void migrate(String component, List<String> steps) {
    inTransaction(tx -> {
      Migration.apply(tx, name(), component, steps, UnaryOperator.identity());
      return null;
    });
  }

  @Override
  public <T extends @Nullable Object> T inTransaction(Work<T> work) {
    return thread.run(() -> locked(work));
  }

  private <T extends @Nullable Object> T locked(Work<T> work) {
    turn.lock();
    try {
      if (turn.getHoldCount() > 1) {
        throw new StoreException(
            "a transaction of the store " + file.getFileName() + " was begun inside another");
      }
      try {
        begin();
        T result = work.run(connection);
        connection.commit();
        return result;
      } catch (SQLException e) {
        rollback(e);
        throw new StoreException(
            "the store " + file.getFileName() + " refused: " + e.getMessage(), e);
      } catch (RuntimeException | Error e) {
        rollback(e);
        throw e;
      }
    } finally {
      turn.unlock();
    }
  }

  private void begin() throws SQLException {
    connection.setAutoCommit(false);
    if (needsBegin) {
      try (Statement statement = connection.createStatement()) {
        statement.execute("BEGIN IMMEDIATE");
      }
      needsBegin = false;
    }
  }

  private void rollback(Throwable cause) {
    try {
      connection.rollback();
      needsBegin = false;
    } catch (SQLException e) {
      needsBegin = true;
      cause.addSuppressed(e);
    }
  }

  @Override
  public String name() {
    return String.valueOf(file.getFileName());
  }

  public Path file() {
    return file;
  }

  @Override
  public void close() {
    thread.close();
    turn.lock();
    try {
      connection.close();
    } catch (SQLException e) {
      throw new StoreException(
          "cannot close the store " + file.getFileName() + ": " + e.getMessage(), e);
    } finally {
      turn.unlock();
      closeQuietly(lockFile);
    }
  }

  private static FileChannel lock(Path path) {
    Path lockPath = path.resolveSibling(path.getFileName() + ".lock");
    try {
      Path folder = path.getParent();
      if (folder != null) {
        Files.createDirectories(folder);
      }
      FileChannel channel =
          FileChannel.open(lockPath, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      try {
        if (channel.tryLock() == null) {
          throw new OverlappingFileLockException();
        }
        return channel;
      } catch (IOException | RuntimeException e) {
        channel.close();
        throw e;
      }
    } catch (OverlappingFileLockException e) {
      throw new StoreException(
          "the store " + path.getFileName() + " is in use by another process or twice in this one",
          e);
    } catch (IOException e) {
      throw new StoreException(
          "cannot lock the store " + path.getFileName() + ": " + e.getMessage(), e);
    }
  }

  private static void makePrivate(Path path) throws IOException {
    if (!Files.exists(path)) {
      Files.createFile(path);
    }
    if (Files.getFileStore(path).supportsFileAttributeView("posix")) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    }
  }

  private static void closeQuietly(FileChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      // Ignored: the lock is released when the process exits.
    }
  }
}
