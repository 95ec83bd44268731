package network.assay.coordinator.app.store;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.contracts.client.store.Transactions;
import network.assay.coordinator.app.postgres.PostgresException;
import network.assay.coordinator.app.postgres.PostgresServer;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** The coordinator's PostgreSQL database: an embedded server, or an external one. */
public final class Database implements AutoCloseable {
  /** The size of the connection pool. More connections would only queue in the server. */
  private static final int CONNECTIONS_MAX = 16;

  /** Makes the server free a dead client's locks within a minute, instead of two hours. */
  private static final String DROP_LOST_PEER =
      "SET tcp_keepalives_idle=20; SET tcp_keepalives_interval=5; SET tcp_keepalives_count=6";

  private final @Nullable PostgresServer server;
  private final HikariDataSource source;
  private final TransactionTemplate transactions;

  /** The SQL client, shared by all transactions. Spring gives each thread its own connection. */
  private final Transaction client;

  private Database(@Nullable PostgresServer server, HikariDataSource source) {
    this.server = server;
    this.source = source;
    this.client = new Transaction(source);
    this.transactions = new TransactionTemplate(new QuietRollback(source));
    // Each transaction commits independently, even if it is nested inside another one.
    transactions.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
  }

  /** Ignores a failed rollback, which would otherwise hide why the connection was lost. */
  @SuppressWarnings("serial")
  private static final class QuietRollback extends JdbcTransactionManager {
    QuietRollback(HikariDataSource source) {
      super(source);
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {
      try {
        super.doRollback(status);
      } catch (DataAccessException | TransactionException e) {
        logger.debug("The rollback failed; the server ends the transaction itself", e);
      }
    }
  }

  /** Returns the SQL client. Outside {@link #transaction}, each statement auto-commits. */
  public JdbcClient jdbc() {
    return client;
  }

  /** Opens a connection outside the pool, for LISTEN. The caller must close it. */
  Connection dedicated() throws SQLException {
    return DriverManager.getConnection(source.getJdbcUrl(), source.getDataSourceProperties());
  }

  /** Starts an embedded server with its data in the folder, and migrates the schema. */
  public static Database embedded(Path folder) {
    PostgresServer server;
    try {
      server = PostgresServer.start(folder);
    } catch (PostgresException e) {
      throw new StoreException("the embedded database did not start", e);
    }
    try {
      return new Database(server, open(server.jdbcUrl(), server.user(), server.password()));
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /** Connects to a server at a {@code jdbc:postgresql:} URL, and migrates the schema. */
  public static Database external(String url, String user, String password) {
    if (!url.startsWith("jdbc:postgresql:")) {
      throw new StoreException("databaseUrl must begin with jdbc:postgresql:");
    }
    return new Database(null, open(url, user, password));
  }

  private static HikariDataSource open(String url, String user, String password) {
    Properties properties = new Properties();
    properties.setProperty("user", user);
    properties.setProperty("password", password);
    properties.setProperty("tcpKeepAlive", "true");
    // A short timeout leaves time to try the URL's next host.
    properties.setProperty("connectTimeout", "3");
    // Use a connection outside the pool, whose timeouts would abort a migration.
    try (Connection connection = DriverManager.getConnection(url, properties);
        Statement statement = connection.createStatement()) {
      statement.execute(DROP_LOST_PEER);
      refuseUnsafe(Transaction.on(connection));
      new Schema(connection, Schema.MIGRATIONS).prepare();
      return pool(url, properties);
    } catch (SQLException e) {
      throw new StoreException("the database refused", e);
    }
  }

  private static HikariDataSource pool(String url, Properties properties) {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(url);
    config.setDataSourceProperties(properties);
    config.setMaximumPoolSize(CONNECTIONS_MAX);
    config.setMinimumIdle(2);
    config.setConnectionTimeout(10_000);
    config.setRegisterMbeans(false);
    config.setPoolName("coordinator");
    // Set a timeout, since a crashed host never closes its connections. The URL can override it.
    config.addDataSourceProperty("socketTimeout", "60");
    config.addDataSourceProperty("reWriteBatchedInserts", "true");
    // End idle transactions, so that a crashed coordinator does not keep rows locked.
    String idle = "SET idle_in_transaction_session_timeout='10s'";
    config.setConnectionInitSql(String.join(";", idle, DROP_LOST_PEER, Schema.ANNOUNCE_RUNNING));
    return new HikariDataSource(config);
  }

  /** Rejects a server whose settings could lose commits, because job records involve money. */
  private static void refuseUnsafe(JdbcClient client) {
    record Settings(String fsync, String synchronousCommit) {}
    Settings got =
        translated(() ->
            client
                .sql("SELECT current_setting('fsync'), current_setting('synchronous_commit')")
                .query((row, _) -> new Settings(row.getString(1), row.getString(2)))
                .single());
    if (!got.fsync().equals("on") || got.synchronousCommit().equals("off")) {
      throw new StoreException(
          "The database could lose commits: fsync is %s and synchronous_commit is %s. Turn both on."
              .formatted(got.fsync(), got.synchronousCommit()));
    }
  }

  /**
   * Runs the work in one transaction, which is durable when this returns.
   *
   * @throws StoreException if the database fails; the work is then rolled back
   */
  public <T extends @Nullable Object> T transaction(Function<Transaction, T> work) {
    return translated(() -> transactions.execute(_ -> work.apply(client)));
  }

  public void run(Consumer<Transaction> work) {
    transaction(tx -> {
      work.accept(tx);
      return true;
    });
  }

  /** Runs a single statement in auto-commit mode, which saves a round trip. */
  <T> T statement(Function<Transaction, T> work) {
    return translated(() -> work.apply(client));
  }

  /** Runs plain JDBC code on the connection of the current {@link #transaction}. */
  <T extends @Nullable Object> T onConnection(Transactions.Work<T> work) {
    try {
      return work.run(DataSourceUtils.getConnection(source));
    } catch (SQLException e) {
      throw new StoreException("the database refused", e);
    }
  }

  private static <T extends @Nullable Object> T translated(Supplier<T> work) {
    try {
      return work.get();
    } catch (DataAccessException | TransactionException e) {
      // Pass on the cause, because Spring's own message contains the whole SQL statement.
      throw new StoreException("the database refused", e.getCause() == null ? e : e.getCause());
    }
  }

  public boolean answers() {
    try (Connection connection = source.getConnection()) {
      return connection.isValid(2);
    } catch (SQLException e) {
      return false;
    }
  }

  /** Restarts the embedded server if it has died. Does nothing for an external server. */
  public void revive() {
    if (server != null) {
      boolean _ = server.revive();
    }
  }

  @Override
  public void close() {
    source.close();
    if (server != null) {
      server.close();
    }
  }
}
