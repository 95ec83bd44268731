package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import network.assay.contracts.client.store.Migration;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.client.store.StoreThread;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.contracts.service.ConfigProblem;
import network.assay.oracle.node.config.OracleConfig;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * A PostgreSQL database that the two nodes of a failover pair share. Only the holder of the lease
 * may write. Taking the lease increments a fencing token, and every writing transaction checks that
 * token just before its commit, with the lease's row locked. A paused node therefore commits
 * nothing after a takeover, and so sends nothing either.
 *
 * <p>Safety requires that the server never loses a commit, even in its own failover. Liveness
 * requires that it responds, and ends sessions that are idle within a transaction.
 */
public final class SharedStore implements Store {
  /**
   * The connection settings.
   *
   * @param url a JDBC URL that starts with {@code jdbc:postgresql:}
   * @param takeoverMs how long the lease may go unrenewed before the standby can take it
   */
  public record Access(String url, String user, String password, long takeoverMs) {
    /** Reads the password file. Throws {@link ConfigProblem} if it is unreadable. */
    public static Access of(OracleConfig.Pair pair) {
      try {
        return new Access(
            pair.databaseUrl().toString(),
            pair.user(),
            SavedText.decode(Files.readAllBytes(pair.passwordFile()), "The file").text().strip(),
            pair.takeoverMs());
      } catch (IOException | SavedText.NotTextException e) {
        throw new ConfigProblem("cannot read pair.passwordFile: " + e.getMessage(), e);
      }
    }

    @Override
    public String toString() {
      return "Access(" + user + ")";
    }
  }

  /** The lease is renewed this many times per {@code takeoverMs}, so a few renewals may be late. */
  private static final int RENEWALS = 5;

  private static final int SOCKET_TIMEOUT_S = 60;

  private static final String LEASE =
      "CREATE TABLE oracle_lease(one INTEGER PRIMARY KEY CHECK(one = 1), token INTEGER NOT NULL,"
          + " holder TEXT NOT NULL, renewed_at TIMESTAMPTZ NOT NULL) STRICT";

  private final Connection connection;
  private final long takeoverMs;
  private final ReentrantLock turn = new ReentrantLock(true);
  private final StoreThread thread = new StoreThread(name());
  private final ThreadPoolTaskScheduler renewals = new ThreadPoolTaskScheduler();
  private long token;
  private volatile BooleanSupplier alive = () -> true;
  private volatile boolean lost;

  private SharedStore(Connection connection, long takeoverMs) {
    this.connection = connection;
    this.takeoverMs = takeoverMs;
  }

  /**
   * Connects without taking the lease.
   *
   * @throws StoreException if the database does not respond, or its settings allow losing commits
   */
  public static SharedStore connect(Access access) {
    Properties how = new Properties();
    how.setProperty("user", access.user());
    how.setProperty("password", access.password());
    how.setProperty("connectTimeout", "10");
    how.setProperty("socketTimeout", "" + SOCKET_TIMEOUT_S);
    how.setProperty("tcpKeepAlive", "true");
    how.setProperty("ApplicationName", "assay oracle");
    try {
      Connection connection = DriverManager.getConnection(access.url(), how);
      try {
        return open(connection, access.takeoverMs());
      } catch (SQLException | RuntimeException e) {
        connection.close();
        throw e;
      }
    } catch (SQLException e) {
      throw new StoreException("the shared database does not respond: " + e.getMessage(), e);
    }
  }

  private static SharedStore open(Connection connection, long takeoverMs) throws SQLException {
    requireDurableCommits(connection);
    // Make the server end a paused node's session, so that its locks cannot block a takeover.
    sql(connection, "SET idle_in_transaction_session_timeout=" + takeoverMs).update();
    connection.setAutoCommit(false);
    SharedStore store = new SharedStore(connection, takeoverMs);
    store.locked(tx -> {
      sql(tx, "SELECT pg_advisory_xact_lock(hashtext('assay oracle schema'))").query().listOfRows();
      Migration.apply(tx, store.name(), "oracle-lease", List.of(LEASE), SharedStore::words);
      return true;
    });
    return store;
  }

  private static void requireDurableCommits(Connection connection) {
    String query = "SELECT current_setting(?)";
    String fsync = sql(connection, query, "fsync").query(String.class).single();
    String commit = sql(connection, query, "synchronous_commit").query(String.class).single();
    if (!fsync.equals("on") || commit.equals("off")) {
      throw new StoreException(
          "the shared database could lose what this key signed: it needs fsync on and"
              + " synchronous_commit not off, but has %s and %s".formatted(fsync, commit));
    }
  }

  /** Translates a schema step from SQLite's dialect to PostgreSQL's. */
  static String words(String step) {
    return step.replace("INTEGER PRIMARY KEY AUTOINCREMENT", "SERIAL8 PRIMARY KEY")
        .replace("INTEGER", "BIGINT")
        .replace("BLOB", "BYTEA")
        .replace("x''", "''")
        .replace(" STRICT", "");
  }

  /**
   * Takes the lease if it is free or has expired.
   *
   * @param self this node's name, which the other node shows to its operator
   * @return whether this node has become the active one
   */
  public boolean take(String self) {
    String claim =
        "INSERT INTO oracle_lease VALUES(1, 1, ?, clock_timestamp()) ON CONFLICT(one) DO UPDATE"
            + " SET token=oracle_lease.token+1, holder=excluded.holder, renewed_at=clock_timestamp()"
            + " WHERE oracle_lease.renewed_at < clock_timestamp() - ? * INTERVAL '1 millisecond'"
            + " RETURNING token";
    Optional<Long> taken =
        locked(tx -> sql(tx, claim, self, takeoverMs).query(Long.class).optional());
    taken.ifPresent(mine -> {
      token = mine;
      renewals.setDaemon(true);
      renewals.setThreadNamePrefix("assay-lease-");
      renewals.setWaitForTasksToCompleteOnShutdown(true);
      renewals.initialize();
      var _ =
          renewals.scheduleWithFixedDelay(this::renew, Duration.ofMillis(takeoverMs / RENEWALS));
    });
    return taken.isPresent();
  }

  /** Returns the name of the node that holds the lease, or held it last. */
  public String holder() {
    return locked(tx ->
        sql(tx, "SELECT holder FROM oracle_lease").query(String.class).optional().orElse("nobody"));
  }

  /** Returns the account's next transaction nonce, or -1 if none is stored. Needs no lease. */
  public long nextNonce(Address key) {
    String highest = "SELECT coalesce(max(nonce), -2) FROM tx_intent WHERE sender=?";
    return hasTable("tx_intent")
        ? locked(tx -> sql(tx, highest, key.hex()).query(Long.class).single() + 1)
        : -1;
  }

  /** Whether the table exists. Needs no lease. */
  public boolean hasTable(String name) {
    return locked(
        tx -> sql(tx, "SELECT to_regclass(?) IS NOT NULL", name).query(Boolean.class).single());
  }

  /** Sets a condition for renewing the lease, so that a hung node loses the lease. */
  public void holdWhile(BooleanSupplier condition) {
    alive = condition;
  }

  /** Whether a renewal failed, because of a takeover or an unreachable database. */
  public boolean isLost() {
    return lost;
  }

  private void renew() {
    try {
      if (!lost && alive.getAsBoolean()) {
        inTransaction(tx ->
            sql(tx, "UPDATE oracle_lease SET renewed_at=clock_timestamp() WHERE token=?", token)
                .update());
      }
    } catch (StoreException e) {
      lost = true; // No need to report it: the next write fails for the same reason.
    }
  }

  @Override
  public <T extends @Nullable Object> T inTransaction(Work<T> work) {
    return thread.run(() ->
        locked(tx -> {
          T result = work.run(tx);
          requireLease(tx);
          return result;
        }));
  }

  /** Throws unless this node holds the lease. Only writers lock its row, which costs a flush. */
  private void requireLease(Connection tx) {
    if (checkToken(tx, "")) {
      checkToken(tx, " FOR SHARE");
    }
  }

  /** Throws unless this node holds the lease, and returns whether the transaction has written. */
  private boolean checkToken(Connection tx, String lock) {
    String query =
        "SELECT pg_current_xact_id_if_assigned() IS NOT NULL FROM oracle_lease WHERE token=?";
    return sql(tx, query + lock, token)
        .query((row, _) -> row.getBoolean(1))
        .optional()
        .orElseThrow(() ->
            new StoreException(
                "another node of this oracle took over: this one signs nothing more"));
  }

  private <T extends @Nullable Object> T locked(Work<T> work) {
    turn.lock();
    try {
      if (turn.getHoldCount() > 1) {
        throw new StoreException("a transaction of the shared database was begun inside another");
      }
      try {
        T result = work.run(connection);
        connection.commit();
        return result;
      } catch (SQLException e) {
        rollback(e);
        throw new StoreException("the shared database refused: " + e.getMessage(), e);
      } catch (RuntimeException | Error e) {
        rollback(e);
        throw e;
      }
    } finally {
      turn.unlock();
    }
  }

  private void rollback(Throwable cause) {
    try {
      connection.rollback();
    } catch (SQLException e) {
      cause.addSuppressed(e);
    }
  }

  @Override
  public String name() {
    return "shared database";
  }

  @Override
  public void migrate(String component, List<String> steps) {
    inTransaction(tx -> {
      Migration.apply(tx, name(), component, steps, SharedStore::words);
      return true;
    });
  }

  /** Releases the lease if this node holds it, so that the standby can take over at once. */
  @Override
  public void close() {
    renewals.shutdown();
    thread.close();
    try (connection) {
      locked(tx ->
          sql(tx, "UPDATE oracle_lease SET renewed_at='-infinity' WHERE token=?", token).update());
    } catch (SQLException | StoreException e) {
      // The lease will expire anyway.
    }
  }
}
