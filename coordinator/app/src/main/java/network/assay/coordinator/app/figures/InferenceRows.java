package network.assay.coordinator.app.figures;

import java.sql.ResultSet;
import java.sql.SQLException;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowCleared;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.stats.InferenceLogs;
import network.assay.contracts.service.stats.InferenceSales;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Transaction;

/** The table {@code network_windows}: what each cleared inference window sold. */
public final class InferenceRows {
  /** Takes the span's two ends as parameters. */
  static final String SUMS =
      "SELECT count(*) AS windows, coalesce(sum(input_tokens), 0) AS input_tokens,"
          + " coalesce(sum(output_tokens), 0) AS output_tokens, coalesce(sum(w.busy_s), 0) AS inference_s,"
          + " coalesce(sum(w.paid), 0) AS inference_paid FROM network_windows w WHERE cleared_s>=? AND cleared_s<?";

  private InferenceRows() {}

  static void add(Transaction tx, WindowCleared window, long block, long atS) {
    InferenceSales sold = InferenceSales.of(window);
    if (sold.windows() > 0) {
      tx.sql(
              "INSERT INTO network_windows VALUES (?,?,?,?,?,?,?,?) ON CONFLICT DO NOTHING",
              window.id(),
              window.device(),
              block,
              atS,
              sold.inputTokens(),
              sold.outputTokens(),
              sold.busyS(),
              sold.paid())
          .update();
    }
  }

  /**
   * Adds, once, the windows that were cleared while the database followed an older address book.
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
          new InferenceLogs(contracts)
              .cleared(
                  0,
                  through,
                  (window, block) -> {
                    long atS = contracts.rpc().header(block).timestampS();
                    database.run(tx -> add(tx, window, block, atS));
                  });
          database.run(
              tx -> tx.sql("UPDATE network_through SET inference_market=?", market).update());
        });
  }

  static InferenceSales of(Transaction tx, Span span) {
    return tx.sql(SUMS, span.fromS(), span.toS()).query((row, _) -> read(row)).single();
  }

  static InferenceSales read(ResultSet row) throws SQLException {
    return new InferenceSales(
        row.getLong("windows"),
        row.getBigDecimal("input_tokens").longValue(),
        row.getBigDecimal("output_tokens").longValue(),
        row.getLong("inference_s"),
        row.getBigDecimal("inference_paid").toBigIntegerExact());
  }
}
