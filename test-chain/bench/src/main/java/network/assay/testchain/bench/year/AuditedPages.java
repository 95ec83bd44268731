package network.assay.testchain.bench.year;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import network.assay.testchain.devnet.Waiting;

/**
 * The CPU time of pages whose caches have expired, with a long history in the coordinator's
 * database.
 */
record AuditedPages(YearNetwork network, Rows rows) {
  private static final Rows.Row HOME = new Rows.Row("CPU time of the home page", 200, "ms");
  private static final Rows.Row MODEL = new Rows.Row("CPU time of a model's page", 200, "ms");
  private static final int RECEIPTS = 5_000_000;

  /** 1,000 devices commit so many in 30 days. Each has a session. */
  private static final int WINDOWS = 720_000;

  /** Longer than any cache of these pages is valid. */
  private static final Duration CACHE_AGE = Duration.ofSeconds(11);

  private static final int WARM_UP_REQUESTS = 20;

  /**
   * Ids ascend, which makes the inserts quick. The replica's role skips the checks of foreign keys.
   */
  private static final String PREPARATION =
      """
      SET session_replication_role = replica;
      CREATE FUNCTION pg_temp.id(kind int, n bigint) RETURNS bytea IMMUTABLE
        RETURN int8send(n) || int8send(kind) || '\\x00000000000000000000000000000001';
      CREATE FUNCTION pg_temp.key(kind int, n bigint) RETURNS bytea IMMUTABLE
        RETURN substring(pg_temp.id(kind, n) FOR 20);
      INSERT INTO network_devices (device, provider, device_class, registered_s, registered_tx, block)
        SELECT pg_temp.key(1, n), pg_temp.key(2, n % 100), device_class, registered_s - 31536000, registered_tx, 0
        FROM (SELECT * FROM network_devices LIMIT 1) d, generate_series(0, 999) n;
      INSERT INTO network_seen SELECT pg_temp.key(1, n), 'copy', at_s - 2592000, at_s, 'h100'
        FROM network_through, generate_series(0, 999) n;
      CREATE TEMPORARY TABLE sold AS SELECT receipt, substring(words FROM 97 FOR 32) AS model, at_s
        FROM inference_receipts r JOIN inference_sessions s ON s.id = r.session, network_through LIMIT 1;
      """;

  /**
   * A twentieth of the windows belong to the measured model. The events have no topics or data, and
   * only the newest receipts, which a page may show, have their JSON.
   */
  private static final String HISTORY =
      """
      CREATE TEMPORARY TABLE copies AS
        SELECT n, at_s - n * 36 / 10 AS at_s, pg_temp.key(1, n % 1000) AS device,
          pg_temp.key(2, n % 100) AS provider, pg_temp.key(3, n % 5000) AS consumer,
        CASE WHEN n % 20 = 0 THEN model ELSE pg_temp.id(7, n % 20) END AS model
        FROM sold, generate_series(:windowsBefore::bigint + 1, :windows) n;
      INSERT INTO inference_sessions (id, words, consumer, valid_after_s, valid_before_s, signature, state, ends_at_s)
        SELECT pg_temp.id(4, n), overlay(words PLACING c.device FROM 77), c.consumer, 0, 0, signature, 'CLOSED', at_s
        FROM copies c, (SELECT words, signature FROM inference_sessions LIMIT 1) s;
      INSERT INTO inference_receipts (id, session, receipt, cost, audit_state, complained, window_id, audited_ms)
        SELECT pg_temp.id(5, n), pg_temp.id(4, w), CASE WHEN w <= 5000 THEN receipt ELSE '' END, 1, 'PASSED', false,
          pg_temp.id(6, w), at_s * 1000 - w * 3600
        FROM sold, generate_series(:receiptsBefore::bigint + 1, :receipts) n, LATERAL (SELECT 1 + n * :windows / (:receipts + 1) AS w) its;
      INSERT INTO network_windows SELECT pg_temp.id(6, n), device, 0, at_s, 3600000, 450000, 3000, 1000000, model FROM copies;
      INSERT INTO network_events
        SELECT -n, i, at_s, n || '/' || i, '{}', '', kind, pg_temp.id(6, n), NULL, NULL, provider, device,
          model, 1000000, 0
        FROM copies, unnest('{WINDOW_COMMITTED,WINDOW_CLEARED,WINDOW_RELEASED}'::text[]) WITH ORDINALITY AS k (kind, i);
      DROP TABLE copies;
      """;

  private record History(int windows, int receipts) {}

  void measure() throws IOException {
    String modelPage = "/explorer/models/" + network.testnet().offer().path("model").asString();
    for (int i = 0; i < WARM_UP_REQUESTS; i++) {
      List.of("/", modelPage).forEach(network::get);
    }
    try (CoordinatorDatabase database = network.database()) {
      PendingReceipts.requireOne(network, database);
      database.execute(PREPARATION);
      History stored = new History(0, 0);
      for (Size size : Size.values()) {
        History wanted = new History(rows.scaled(WINDOWS, size), rows.scaled(RECEIPTS, size));
        grow(database, stored, wanted);
        stored = wanted;
        rows.add(HOME, size, cpuMs("/"));
        rows.add(MODEL, size, cpuMs(modelPage));
      }
    }
  }

  private void grow(CoordinatorDatabase database, History from, History to) {
    rows.progress()
        .say("Storing %,d audited receipts in %,d windows.".formatted(to.receipts(), to.windows()));
    database.execute(
        HISTORY
            .replace(":windowsBefore", Integer.toString(from.windows()))
            .replace(":receiptsBefore", Integer.toString(from.receipts()))
            .replace(":windows", Integer.toString(to.windows()))
            .replace(":receipts", Integer.toString(to.receipts())));
    database.settle();
  }

  /** Of the coordinator and its PostgreSQL, during one request. */
  private long cpuMs(String path) {
    Waiting.pause(CACHE_AGE);
    long beforeUs = YearNetwork.cpuUs(network.coordinator());
    var _ = network.get(path);
    return (YearNetwork.cpuUs(network.coordinator()) - beforeUs) / 1_000;
  }
}
