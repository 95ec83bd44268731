package network.assay.coordinator.app.figures;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowCleared;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.service.stats.InferenceLogs;
import network.assay.contracts.service.stats.InferenceSales;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Transaction;

/** The table {@code network_windows}: what each cleared inference window sold. */
public final class InferenceRows {
  /** Over rows of network_windows, named {@code w}. */
  public static final String COLUMNS =
      " count(w.cleared_s) AS windows, coalesce(sum(input_tokens), 0) AS input_tokens,"
          + " coalesce(sum(output_tokens), 0) AS output_tokens, coalesce(sum(w.busy_s), 0) AS inference_s,"
          + " coalesce(sum(w.paid), 0) AS inference_paid ";

  private static final String IN_SPAN = "FROM network_windows w WHERE cleared_s>=? AND cleared_s<?";

  /** Takes the span's two ends as parameters. */
  static final String BY_DEVICE =
      "SELECT device AS inference_device," + COLUMNS + IN_SPAN + " GROUP BY device";

  /** A row can be older than its window's events; see {@link #backfill}. */
  private static final String INSERT =
      """
      INSERT INTO network_windows VALUES (?,?,?,?,?,?,?,?,
        (SELECT model FROM network_events WHERE window_id=? AND kind='WINDOW_COMMITTED' LIMIT 1))
      ON CONFLICT (id) DO UPDATE SET model=excluded.model
      """;

  private InferenceRows() {}

  /** Records any log of an inference market. */
  static void add(Transaction tx, ChainLog log, long atS) {
    MarketEventRows.add(tx, log, atS);
    log.decode(WindowCleared.TYPE).ifPresent(window -> add(tx, window, log.blockNumber(), atS));
  }

  private static void add(Transaction tx, WindowCleared window, long block, long atS) {
    InferenceSales sold = InferenceSales.of(window);
    if (sold.windows() > 0) {
      tx.sql(
              INSERT,
              window.id(),
              window.device(),
              block,
              atS,
              sold.inputTokens(),
              sold.outputTokens(),
              sold.busyS(),
              sold.paid(),
              window.id())
          .update();
    }
  }

  /**
   * Adds, once, the events from the time when the database followed an older address book, or did
   * not keep them.
   */
  public static void backfill(Database database, AssayContracts contracts) {
    Address market = contracts.deployment().place(InferenceCalls.CONTRACT);
    database
        .transaction(tx ->
            tx.sql(
                    "SELECT block FROM network_through WHERE inference_market IS DISTINCT FROM ?",
                    market)
                .query(Long.class)
                .optional())
        .ifPresent(through -> {
          Map<Long, Long> times = BoundedMap.fifo(1);
          new InferenceLogs(contracts)
              .all(
                  through,
                  log -> {
                    long atS =
                        times.computeIfAbsent(
                            log.blockNumber(), block -> contracts.rpc().header(block).timestampS());
                    database.run(tx -> add(tx, log, atS));
                  });
          database.run(
              tx -> tx.sql("UPDATE network_through SET inference_market=?", market).update());
        });
  }

  public static InferenceSales read(ResultSet row) throws SQLException {
    return new InferenceSales(
        row.getLong("windows"),
        row.getBigDecimal("input_tokens").longValue(),
        row.getBigDecimal("output_tokens").longValue(),
        row.getLong("inference_s"),
        row.getBigDecimal("inference_paid").toBigIntegerExact());
  }

  /** The sales of each step of the span in which there were any, by the step's start. */
  static Map<Long, InferenceSales> bySteps(Transaction tx, Span span) {
    Map<Long, InferenceSales> steps = new HashMap<>();
    tx.sql(
            "SELECT cleared_s/?*? AS step_s," + COLUMNS + IN_SPAN + " GROUP BY 1",
            span.stepS(),
            span.stepS(),
            span.fromS(),
            span.toS())
        .query((row, _) -> Map.entry(row.getLong("step_s"), read(row)))
        .list()
        .forEach(step -> steps.put(step.getKey(), step.getValue()));
    return steps;
  }

  /** What consumers got back for responses that failed in the span. */
  static BigInteger refunded(Transaction tx, Span span) {
    return tx.sql(
            "SELECT coalesce(sum(refund), 0) FROM network_events WHERE kind IN ('RESPONSE_FAILED', 'CHARGE_REFUNDED') AND at_s>=? AND at_s<?",
            span.fromS(),
            span.toS())
        .query(BigDecimal.class)
        .single()
        .toBigIntegerExact();
  }
}
