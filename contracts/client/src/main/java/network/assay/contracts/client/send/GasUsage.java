package network.assay.contracts.client.send;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import network.assay.contracts.client.store.Transactions;

/** Reads a key's demand for gas from its journal, so that a restart forgets nothing. */
record GasUsage(Transactions store, String sender) {
  private static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final long SPAN_MIN_MS = Duration.ofHours(1).toMillis();
  private static final int ROWS_MAX = 5_000;
  private static final String NEWEST_FIRST =
      """
      SELECT i.gas_limit, (SELECT a.signed_at_ms FROM tx_attempt a WHERE a.hash=i.mined_hash)
      FROM tx_intent i WHERE i.sender=? AND i.state='FINAL' ORDER BY i.nonce DESC LIMIT ?
      """;

  /**
   * The gas limits of the 24 hours up to the newest final transaction. The day ends there, because
   * an account without ETH spends nothing.
   */
  long gasPerDay() {
    return store.inTransaction(tx -> {
      try (PreparedStatement query = tx.prepareStatement(NEWEST_FIRST)) {
        query.setString(1, sender);
        query.setInt(2, ROWS_MAX);
        try (ResultSet rows = query.executeQuery()) {
          return sumOfOneDay(rows);
        }
      }
    });
  }

  private static long sumOfOneDay(ResultSet rows) throws SQLException {
    long gas = 0;
    long newestMs = 0;
    for (int count = 1; rows.next(); count++) {
      newestMs = Math.max(newestMs, rows.getLong(2));
      long spanMs = newestMs - rows.getLong(2);
      if (spanMs >= DAY_MS) {
        break;
      }
      gas += rows.getLong(1);
      if (count == ROWS_MAX) {
        return gas * Math.ceilDiv(DAY_MS, Math.max(spanMs, SPAN_MIN_MS));
      }
    }
    return gas;
  }

  long queued() {
    return store.inTransaction(tx -> {
      try (PreparedStatement query =
          tx.prepareStatement("SELECT count(*) FROM tx_intent WHERE sender=? AND state='QUEUED'")) {
        query.setString(1, sender);
        try (ResultSet row = query.executeQuery()) {
          return row.next() ? row.getLong(1) : 0L;
        }
      }
    });
  }
}
