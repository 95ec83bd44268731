package network.assay.coordinator.app.inference;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceSession;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Stores the open sessions that an older or empty database lacks, so that the keeper refunds them.
 * After each start it reads the index of events once, newest first.
 */
public final class LostSessions {
  private static final String PAGE =
      """
      SELECT block, log_index, tx, session, data,
        NOT EXISTS (SELECT FROM inference_sessions WHERE id = e.session) AND NOT EXISTS
          (SELECT FROM network_events WHERE session = e.session AND kind = 'SESSION_CLOSED') AS lost
      FROM network_events e
      WHERE kind = 'SESSION_OPENED' AND (block, log_index) < (?, ?)
        AND block <= (SELECT rebuild_to FROM served)
      ORDER BY block DESC, log_index DESC LIMIT 1000
      """;

  /** An index that is behind lacks sessions, and shows closed ones as open. */
  private static final String IS_INDEXED =
      "SELECT EXISTS (SELECT FROM network_through, served WHERE block >= rebuild_to)";

  private final JdbcClient jdbc;
  private final Predicate<String> isOwnTransaction;
  private long block = Long.MAX_VALUE;
  private int logIndex;

  private record Opened(
      long block, int logIndex, String tx, Bytes32 id, InferenceSession terms, boolean lost) {}

  /** Anyone can open a session, but this coordinator pays gas only for those that it opened. */
  public LostSessions(JdbcClient jdbc, Predicate<String> isOwnTransaction) {
    this.jdbc = jdbc;
    this.isOwnTransaction = isOwnTransaction;
  }

  /** Reads the next page. */
  public void sweep() {
    if (block < 0 || !jdbc.sql(IS_INDEXED).query(Boolean.class).single()) {
      return;
    }
    List<Opened> page = jdbc.sql(PAGE).params(block, logIndex).query((row, _) -> read(row)).list();
    for (Opened opened : page) {
      if (opened.lost() && isOwnTransaction.test(opened.tx())) {
        var paid = new MarketCalls.Payment(0, 0, Signature.NONE);
        new SessionStore(jdbc)
            .add(StoredSession.opening(opened.id(), opened.terms(), paid, Optional.empty()), 0);
      }
      block = opened.block();
      logIndex = opened.logIndex();
    }
    if (page.isEmpty()) {
      block = -1;
    }
  }

  private static Opened read(ResultSet row) throws SQLException {
    return new Opened(
        row.getLong("block"),
        row.getInt("log_index"),
        row.getString("tx"),
        Bytes32.of(row.getBytes("session")),
        InferenceSession.fromWords(row.getBytes("data")),
        row.getBoolean("lost"));
  }
}
