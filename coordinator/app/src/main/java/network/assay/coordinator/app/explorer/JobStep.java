package network.assay.coordinator.app.explorer;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/** What one transaction did to a job. */
public record JobStep(
    long jobId,
    @Nullable Address consumer,
    @Nullable Address device,
    BigInteger paid,
    BigInteger refunded,
    List<String> actions) {
  static final String IN_TRANSACTION =
      "ARRAY[ordered_tx, begun_tx, ended_tx, slashed_tx] @> ARRAY[?::text]";

  private static final List<Map.Entry<String, String>> ACTIONS =
      List.of(
          Map.entry("ordered_tx", "ordered"),
          Map.entry("begun_tx", "accepted"),
          Map.entry("ended_tx", "settled"),
          Map.entry("slashed_tx", "slashed"));

  /** One report settles at most this many jobs. */
  private static final int SHOWN = 256;

  public static List<JobStep> ofTransaction(Transaction tx, Bytes32 hash) {
    return tx.sql(
            "SELECT * FROM network_jobs WHERE " + IN_TRANSACTION + " ORDER BY job_id LIMIT ?",
            hash.hex(),
            SHOWN)
        .query((row, _) -> read(row, hash.hex()))
        .list();
  }

  private static JobStep read(ResultSet row, String hash) throws SQLException {
    List<String> actions = new ArrayList<>();
    for (Map.Entry<String, String> action : ACTIONS) {
      if (hash.equals(row.getString(action.getKey()))) {
        actions.add(action.getValue());
      }
    }
    return new JobStep(
        row.getLong("job_id"),
        Rows.address(row, "consumer"),
        Rows.address(row, "device"),
        Rows.amount(row, "paid"),
        Rows.amount(row, "refunded"),
        actions);
  }
}
