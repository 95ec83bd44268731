package network.assay.coordinator.app.figures;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.service.stats.OrderGrades;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Records the grade of every job's order. This coordinator's own orders come from its database, and
 * the others from the transactions that funded them.
 */
public final class GradeReader {
  private static final int JOBS_AT_ONCE = 2_000;

  /** Spreads the history of a large network over time, within an RPC plan's rate limit. */
  private static final int TRANSACTIONS_AT_ONCE = 20;

  private record Ungraded(
      long jobId, Bytes32 orderHash, Address consumer, String tx, @Nullable Integer knownGrade) {}

  private final Database database;
  private final Chain chain;

  public GradeReader(Database database, Chain chain) {
    this.database = database;
    this.chain = chain;
  }

  /** Grades the newest jobs that have no grade yet. */
  public void step() {
    List<Ungraded> jobs = database.transaction(GradeReader::ungraded);
    Set<Address> consumers = jobs.stream().map(Ungraded::consumer).collect(Collectors.toSet());
    Map<String, Map<Bytes32, Grade>> byTransaction = new HashMap<>();
    Map<Ungraded, Integer> grades = new HashMap<>();
    for (Ungraded job : jobs) {
      if (job.knownGrade() != null) {
        grades.put(job, job.knownGrade());
      } else if (byTransaction.containsKey(job.tx())
          || byTransaction.size() < TRANSACTIONS_AT_ONCE) {
        Grade grade =
            byTransaction.computeIfAbsent(job.tx(), tx -> read(tx, consumers)).get(job.orderHash());
        grades.put(job, grade == null ? 0 : grade.code());
      }
    }
    if (!grades.isEmpty()) {
      database.run(tx -> save(tx, grades));
    }
  }

  private Map<Bytes32, Grade> read(String tx, Set<Address> consumers) {
    return chain
        .input(tx)
        .map(input -> OrderGrades.in(input, consumers, chain.deployment().markets()))
        .orElse(Map.of());
  }

  private static List<Ungraded> ungraded(Transaction tx) {
    return tx.sql(
            "SELECT n.job_id, n.order_hash, n.consumer, n.ordered_tx, j.order_words"
                + " FROM network_jobs n LEFT JOIN jobs j USING (order_hash)"
                + " WHERE n.graded IS NULL AND n.ordered_s IS NOT NULL"
                + " ORDER BY n.ordered_s DESC LIMIT ?",
            JOBS_AT_ONCE)
        .query((row, _) -> {
          byte[] words = row.getBytes("order_words");
          return new Ungraded(
              row.getLong("job_id"),
              Bytes32.of(row.getBytes("order_hash")),
              Address.of(row.getBytes("consumer")),
              row.getString("ordered_tx"),
              words == null ? null : Order.fromWords(words).grade());
        })
        .list();
  }

  /** A job that the follower is writing is skipped, which avoids a deadlock, and graded again. */
  private static void save(Transaction tx, Map<Ungraded, Integer> grades) {
    Map<Bytes32, Integer> byOrder = new TreeMap<>(Comparator.comparing(Bytes32::hex));
    grades.forEach((job, grade) -> byOrder.merge(job.orderHash(), grade, Math::max));
    tx.batch(
        "INSERT INTO network_orders VALUES (?,?) ON CONFLICT (order_hash)"
            + " DO UPDATE SET grade=greatest(network_orders.grade, excluded.grade)",
        byOrder.entrySet(),
        each -> new Object[] {each.getKey(), each.getValue()});
    tx.sql(
            "UPDATE network_jobs SET graded=true WHERE job_id IN"
                + " (SELECT job_id FROM network_jobs WHERE job_id=ANY(?) FOR UPDATE SKIP LOCKED)")
        .param(grades.keySet().stream().map(Ungraded::jobId).toArray(Long[]::new))
        .update();
  }
}
