package network.assay.coordinator.app.flow;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import network.assay.coordinator.app.store.Database;
import org.jspecify.annotations.Nullable;

/** One embedded database for all tests of the process, emptied between them. */
public final class TestDatabase {
  private static final List<String> TABLES =
      List.of(
          """
          jobs inputs attempts chain_events notes offers joined_offers outbox results receipts
          follower_block leases served tx_sender tx_intent tx_attempt webhooks deliveries job_logs
          records quotes queue objects holdings deletions confirmed_devices network_jobs network_undo
          network_devices network_through network_seen complaints payments sessions inference_sessions
          inference_receipts network_orders network_reports network_feed_values
          network_device_hours
          """
              .split("\\s+"));

  private static @Nullable Database shared;

  private TestDatabase() {}

  public static synchronized Database empty() {
    Database database = shared;
    if (database == null) {
      database = start();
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

  private static Database start() {
    try {
      Path folder = Files.createTempDirectory("assay-test-db");
      Database database = Database.embedded(folder);
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(() -> {
                database.close();
                delete(folder);
              }));
      return database;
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
