package network.assay.coordinator.app.figures;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.service.stats.WorkCounts;
import network.assay.contracts.service.stats.WorkKind;
import network.assay.coordinator.app.store.Transaction;

/** Counts the paid jobs of a span by what checked them. */
final class Work {
  private Work() {}

  static WorkCounts of(Transaction tx, Span span, Optional<Address> device) {
    Address only = device.orElse(null);
    Map<WorkKind, Long> counts = new EnumMap<>(WorkKind.class);
    tx.sql(
            "SELECT grade, verdict, count(*) AS jobs FROM network_settled WHERE is_paid"
                + " AND ended_s>=? AND ended_s<? AND (?::bytea IS NULL OR device=?) GROUP BY 1, 2",
            span.fromS(),
            span.toS(),
            only,
            only)
        .query((row, _) -> Map.entry(kind(row), row.getLong("jobs")))
        .list()
        .forEach(count -> counts.merge(count.getKey(), count.getValue(), Long::sum));
    return WorkCounts.of(counts);
  }

  /** Of a paid row of network_settled. */
  static WorkKind kind(ResultSet row) throws SQLException {
    Optional<Grade> grade =
        Optional.of(row.getInt("grade")).filter(code -> code > 0).map(Grade::of);
    return WorkKind.of(grade, row.getInt("verdict"));
  }
}
