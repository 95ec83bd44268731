package network.assay.testchain.bench.explorer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.postgres.PostgresServer;
import network.assay.oracle.verify.attest.Hashes;

/**
 * Fills a coordinator's database with 30 days of history, by copying its one real session, receipt,
 * window and job. Copy number n has the id {@code sha256(kind, n)}.
 */
final class CopiedHistory {
  static final int DEVICES = 1_000;
  private static final int RECEIPTS_PER_WINDOW = 20;

  /** One provider has a fifth of the devices, and one consumer a tenth of the sessions. */
  private static final String FUNCTIONS =
      """
      CREATE FUNCTION pg_temp.id(kind text, n bigint) RETURNS bytea IMMUTABLE RETURN sha256((kind || n)::bytea);
      CREATE FUNCTION pg_temp.key(kind text, n bigint) RETURNS bytea IMMUTABLE RETURN substring(pg_temp.id(kind, n) FOR 20);
      CREATE FUNCTION pg_temp.device(n bigint) RETURNS bytea IMMUTABLE RETURN pg_temp.key('device', n % 1000);
      CREATE FUNCTION pg_temp.provider(n bigint) RETURNS bytea IMMUTABLE
        RETURN pg_temp.key('provider', CASE WHEN n % 1000 < 200 THEN 0 ELSE n % 1000 / 4 END);
      CREATE FUNCTION pg_temp.consumer(n bigint) RETURNS bytea IMMUTABLE
        RETURN pg_temp.key('consumer', CASE WHEN n % 10 = 0 THEN 0 ELSE n % 2000 END);
      CREATE FUNCTION pg_temp.tx(kind text, n bigint) RETURNS text IMMUTABLE RETURN '0x' || encode(pg_temp.id(kind, n), 'hex');
      CREATE TEMPORARY TABLE copies AS SELECT n, at_s - n * 2500000 / :windows AS at_s
        FROM network_through, generate_series(1::bigint, :windows) n;
      """;

  private static final String DEVICE_ROWS =
      """
      INSERT INTO network_seen SELECT pg_temp.device(n), 'copy', at_s - day * 86400, at_s - day * 86400 + 80000, 'h100'
        FROM network_through, generate_series(0, 999) n, generate_series(1, 29) day;
      INSERT INTO network_devices SELECT pg_temp.device(n), pg_temp.provider(n), device_class, registered_s - 2592000, registered_tx, 0
        FROM (SELECT * FROM network_devices LIMIT 1) d, generate_series(0, 999) n;
      INSERT INTO network_jobs (job_id, consumer, provider, device, price, begun_s, begun_tx, ended_s, ended_tx, verdict, paid, sold_s,
                                order_hash, ordered_s, ordered_tx, graded)
        SELECT n, pg_temp.consumer(n), pg_temp.provider(n), pg_temp.device(n), 800000, at_s - 60, pg_temp.tx('order', n), at_s,
               pg_temp.tx('report', n), 1, 800000, 60, pg_temp.id('order', n), at_s - 60, pg_temp.tx('order', n), true
        FROM copies WHERE n <= :windows / 2;
      """;

  private static final String CHAIN_ROWS =
      """
      INSERT INTO network_windows SELECT pg_temp.id('window', n), pg_temp.device(n), 0, at_s, input_tokens, output_tokens, busy_s, paid, model
        FROM copies, (SELECT * FROM network_windows LIMIT 1) w;
      INSERT INTO network_events
        SELECT -n, row_number() OVER (PARTITION BY n), c.at_s, pg_temp.tx(kind, n), topics, data, kind,
               CASE WHEN window_id IS NOT NULL THEN pg_temp.id('window', n) END,
               CASE WHEN session IS NOT NULL THEN pg_temp.id('session', n) END, NULL,
               CASE WHEN account IS NULL THEN NULL WHEN kind LIKE 'SESSION%' THEN pg_temp.consumer(n) ELSE pg_temp.provider(n) END,
               CASE WHEN device IS NOT NULL THEN pg_temp.device(n) END, model, amount, refund
        FROM copies c, (SELECT * FROM network_events WHERE window_id IS NOT NULL OR session IS NOT NULL) e;
      """;

  /** Three of a hundred receipts are audited, as the oracles' sample is. */
  private static final String RECEIPT_ROWS =
      """
      INSERT INTO inference_sessions (id, words, consumer, valid_after_s, valid_before_s, signature, state, ends_at_s)
        SELECT pg_temp.id('session', n), overlay(words PLACING pg_temp.device(n) FROM 77), pg_temp.consumer(n), 0, 0, signature,
               'CLOSED', at_s
        FROM copies, (SELECT * FROM inference_sessions LIMIT 1) s;
      INSERT INTO inference_receipts (id, session, receipt, cost, audit_state, complained, window_id, audited_ms)
        SELECT pg_temp.id('receipt', n * 20 + i), pg_temp.id('session', n), receipt, cost,
               CASE WHEN (n * 20 + i) % 33 = 0 THEN 'PASSED' ELSE 'NOT_SAMPLED' END, false, pg_temp.id('window', n),
               CASE WHEN (n * 20 + i) % 33 = 0 THEN at_s * 1000 END
        FROM copies, generate_series(0, 19) i, (SELECT * FROM inference_receipts LIMIT 1) r;
      """;

  private CopiedHistory() {}

  static void add(PostgresServer database, int receipts) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(database.jdbcUrl(), database.user(), database.password());
        Statement statement = connection.createStatement()) {
      for (String sql :
          List.of(
              FUNCTIONS, DEVICE_ROWS, CHAIN_ROWS, RECEIPT_ROWS, "VACUUM ANALYZE", "CHECKPOINT")) {
        statement.execute(
            sql.replace(":windows", Integer.toString(receipts / RECEIPTS_PER_WINDOW)));
      }
    }
  }

  static String id(String kind, long number) {
    return "0x" + HexFormat.of().formatHex(Hashes.sha256((kind + number).getBytes(UTF_8)));
  }

  static String address(String kind, long number) {
    return id(kind, number).substring(0, 2 + 2 * Address.SIZE);
  }
}
