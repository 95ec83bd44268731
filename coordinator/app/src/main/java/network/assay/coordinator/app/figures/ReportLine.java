package network.assay.coordinator.app.figures;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.stats.TelemetryTotals;
import network.assay.coordinator.app.store.Transaction;

/**
 * One hourly report on chain.
 *
 * @param toS the end of its hour, not included
 * @param scored whether an oracle has served its scores
 * @param feeds the decimal value of each feed that has one, by name
 */
public record ReportLine(
    long round,
    long hour,
    long fromS,
    long toS,
    Bytes32 manifestHash,
    Bytes32 scoresRoot,
    boolean scored,
    TelemetryTotals totals,
    SortedMap<String, String> feeds) {

  /** Newest first. */
  static List<ReportLine> of(Transaction tx, Span span, int max) {
    return tx.sql(
            "SELECT r.*, ARRAY(SELECT ARRAY[name, value::text] FROM network_feed_values f"
                + " WHERE f.round=r.round) AS feeds FROM network_reports r"
                + " WHERE last_s>=? AND last_s<? ORDER BY last_s DESC LIMIT ?",
            span.fromS(),
            span.toS(),
            max)
        .query((row, _) -> read(row))
        .list();
  }

  private static ReportLine read(ResultSet row) throws SQLException {
    SortedMap<String, String> feeds = new TreeMap<>();
    for (Object pair : (Object[]) row.getArray("feeds").getArray()) {
      feeds.put(((String[]) pair)[0], ((String[]) pair)[1]);
    }
    return new ReportLine(
        row.getLong("round"),
        row.getLong("hour"),
        row.getLong("from_s"),
        row.getLong("last_s") + 1,
        Bytes32.of(row.getBytes("manifest_hash")),
        Bytes32.of(row.getBytes("scores_root")),
        row.getBoolean("scored"),
        Telemetry.totals(row, 1),
        feeds);
  }
}
