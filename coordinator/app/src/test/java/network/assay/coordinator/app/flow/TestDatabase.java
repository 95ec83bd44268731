package network.assay.coordinator.app.flow;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.coordinator.app.postgres.PostgresServer;
import network.assay.coordinator.app.store.Database;
import org.jspecify.annotations.Nullable;

/**
 * One database server for all tests of the process. Store tests share one database, which is
 * emptied between them. Each coordinator gets a copy of a migrated one.
 */
public final class TestDatabase {
  private static final List<String> TABLES =
      List.of(
          """
          jobs inputs attempts chain_events notes offers joined_offers outbox results receipts
          follower_block leases served tx_sender tx_intent tx_attempt webhooks deliveries job_logs
          records quotes queue objects volumes holdings deletions confirmed_devices network_jobs network_undo
          network_devices network_through network_seen complaints payments sessions inference_sessions
          inference_receipts inference_ratios network_orders network_reports network_feed_values
          network_device_hours rentals rental_vouchers rental_tranches volume_files acceptances job_vouchers
          volume_reservations network_events network_windows gas_accounts gas_charges account_events
          inference_audit_counts api_keys api_key_charges api_key_days
          service_rentals service_relays cluster_relay_key cluster_relays cluster_nodes upload_parts
          """
              .split("\\s+"));

  private static final String TEMPLATE = "migrated";
  private static final Map<Path, String> URLS = new HashMap<>();

  private static @Nullable PostgresServer server;
  private static @Nullable Database shared;
  private static int blanks;

  private TestDatabase() {}

  public static synchronized Database empty() {
    Database database = shared;
    if (database == null) {
      database = open(urlFor(Path.of("store tests")));
      shared = database;
    }
    database.transaction(tx -> {
      // TRUNCATE would create and sync a file for every table and index.
      tx.sql("LOCK TABLE " + String.join(", ", TABLES)).update();
      // Turns off triggers and foreign keys, so that the order does not matter.
      tx.sql("SET LOCAL session_replication_role = replica").update();
      for (String table : TABLES) {
        tx.sql("DELETE FROM " + table).update();
      }
      return true;
    });
    return database;
  }

  /** The database of the coordinator with this data folder, which a restart finds again. */
  public static synchronized String urlFor(Path dataFolder) {
    return URLS.computeIfAbsent(dataFolder, _ -> create("copy_" + URLS.size(), TEMPLATE));
  }

  /** A new database without any table. */
  public static synchronized String blank() {
    return create("blank_" + blanks++, "template0");
  }

  public static Connection connect(String url) throws SQLException {
    return DriverManager.getConnection(url, server().user(), server().password());
  }

  public static synchronized Path passwordFile() {
    return server().dataFolder().resolveSibling("password");
  }

  private static String create(String name, String template) {
    String url = server().jdbcUrl();
    try (Connection connection =
            DriverManager.getConnection(url, server().user(), server().password());
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE DATABASE " + name + " TEMPLATE " + template);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    return url.substring(0, url.lastIndexOf('/') + 1) + name;
  }

  public static Database open(String url) {
    return Database.external(url, server().user(), server().password());
  }

  private static synchronized PostgresServer server() {
    if (server == null) {
      server = start();
      open(create(TEMPLATE, "template0")).close();
    }
    return server;
  }

  private static PostgresServer start() {
    try {
      Path folder = Files.createTempDirectory("assay-test-db");
      PostgresServer started = PostgresServer.start(folder);
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(() -> {
                started.close();
                delete(folder);
              }));
      return started;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      // a temporary folder more; the system sweeps it
    }
  }
}
