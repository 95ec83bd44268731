package network.assay.coordinator.app.explorer;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Transaction;

/** Finds the page of a hash, an address or a job id. Each method returns its path. */
public final class Search {
  /** Each query takes the hash and returns a path. The first that finds one decides. */
  private static final List<String> BY_HASH =
      List.of(
          path("/explorer/receipts/", "id", "inference_receipts WHERE id=?"),
          path("/explorer/receipts/", "request", "network_events WHERE request=?"),
          path("/explorer/windows/", "window_id", "network_events WHERE window_id=?"),
          path("/explorer/questions/", "id", "network_questions WHERE id=?"),
          path(
              "/explorer/accounts/",
              "account",
              "network_events WHERE kind='SESSION_OPENED' AND session=?"));

  /** A job of another coordinator has no page here, so its newest transaction stands for it. */
  private static final String JOB_TRANSACTION =
      "SELECT '/explorer/transactions/' || coalesce(ended_tx, begun_tx, ordered_tx) FROM network_jobs WHERE %s=? ORDER BY ordered_s DESC LIMIT 1";

  private Search() {}

  private static String path(String prefix, String column, String source) {
    return "SELECT '%s0x' || encode(%s, 'hex') FROM %s LIMIT 1".formatted(prefix, column, source);
  }

  public static Optional<String> hash(Transaction tx, Bytes32 hash) {
    return BY_HASH.stream()
        .flatMap(sql -> first(tx, sql, hash).stream())
        .findFirst()
        .or(() -> Jobs.find(tx, hash).map(_ -> "/jobs/" + hash))
        .or(() -> first(tx, JOB_TRANSACTION.formatted("order_hash"), hash))
        .or(() ->
            Optional.of("/explorer/transactions/" + hash).filter(_ -> isTransaction(tx, hash)));
  }

  private static boolean isTransaction(Transaction tx, Bytes32 hash) {
    String sql =
        "SELECT EXISTS (SELECT FROM network_events WHERE tx=?) OR EXISTS (SELECT FROM network_jobs WHERE "
            + JobStep.IN_TRANSACTION
            + ") OR EXISTS (SELECT FROM network_questions WHERE "
            + QuestionLine.IN_TRANSACTION
            + ")";
    return tx.sql(sql, hash.hex(), hash.hex(), hash.hex()).query(Boolean.class).single();
  }

  /** Every address has a page, which may be empty. */
  public static String address(Transaction tx, Address address) {
    return first(tx, path("/nodes/", "device", "network_devices WHERE device=?"), address)
        .orElse("/explorer/accounts/" + address);
  }

  public static Optional<String> job(Transaction tx, long jobId) {
    return Jobs.findByJobId(tx, jobId)
        .map(job -> "/jobs/" + job.orderHash())
        .or(() -> first(tx, JOB_TRANSACTION.formatted("job_id"), jobId));
  }

  private static Optional<String> first(Transaction tx, String sql, Object key) {
    return tx.sql(sql, key).query(String.class).optional();
  }
}
