package network.assay.coordinator.app.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.match.HardwareAsk;

/** Writes a batch of accepted orders with their inputs, attempts, notes and outbox entries. */
public final class OrderBatchWriter {
  private OrderBatchWriter() {}

  /**
   * An accepted order to be written.
   *
   * @param offer the offer chosen for its first attempt
   * @param note the first entry of its timeline
   * @param open the outbox entry of the chain transaction that creates the job
   * @param hardware the hardware requirements, which also apply to later attempts
   * @param openAfter how long to delay that transaction so that {@link Outbox#replace} can change
   *     it
   */
  public record NewOrder(
      Job job,
      byte[] input,
      Offers.Standing offer,
      Notes.Note note,
      Outbox.Entry open,
      Duration openAfter,
      HardwareAsk hardware,
      Optional<Backups.Backup> backup) {
    public NewOrder(
        Job job, byte[] input, Offers.Standing offer, Notes.Note note, Outbox.Entry open) {
      this(job, input, offer, note, open, Duration.ZERO, HardwareAsk.ANY, Optional.empty());
    }
  }

  /** Writes the orders, and returns for each whether it was new. */
  public static List<Boolean> put(Transaction tx, List<NewOrder> all) {
    Set<Bytes32> fresh = new HashSet<>(jobs(tx, all));
    List<Boolean> answers = new ArrayList<>();
    List<NewOrder> taken = new ArrayList<>();
    for (NewOrder order : all) {
      boolean isFresh = fresh.remove(order.job().orderHash()); // A batch may contain duplicates.
      answers.add(isFresh);
      if (isFresh) {
        taken.add(order);
        order.backup().ifPresent(backup -> Backups.put(tx, order.job(), backup));
      }
    }
    if (!taken.isEmpty()) {
      inputs(tx, taken);
      attempts(tx, taken);
      offers(tx, taken);
      notes(tx, taken);
      outbox(tx, taken);
    }
    return answers;
  }

  private static List<Bytes32> jobs(Transaction tx, List<NewOrder> all) {
    return JobRows.insert(
        tx, all.stream().map(order -> new JobRows.Row(order.job(), order.hardware())).toList());
  }

  private static void inputs(Transaction tx, List<NewOrder> taken) {
    tx.batch(
        "INSERT INTO inputs(order_hash, bytes) VALUES (?,?)",
        taken,
        t -> new Object[] {t.job().orderHash(), t.input()});
  }

  private static void attempts(Transaction tx, List<NewOrder> taken) {
    tx.batch(
        "INSERT INTO attempts(job_id, order_hash, attempt, chain_state, offer_hash, device)"
            + " VALUES (?,?,?,0,?,?) ON CONFLICT DO NOTHING",
        taken,
        t ->
            new Object[] {
              t.job().jobId(),
              t.job().orderHash(),
              t.job().attempt(),
              t.offer().offerHash(),
              t.offer().offer().device()
            });
  }

  /** Inserts the offers in hash order, so that two coordinators cannot deadlock. */
  private static void offers(Transaction tx, List<NewOrder> taken) {
    List<NewOrder> sorted = new ArrayList<>(taken);
    sorted.sort(java.util.Comparator.comparing(t -> t.offer().offerHash().hex()));
    tx.batch(
        "INSERT INTO joined_offers(offer_hash, words, signature) VALUES (?,?,?)"
            + " ON CONFLICT DO NOTHING",
        sorted,
        t ->
            new Object[] {
              t.offer().offerHash(), t.offer().offer().words(), t.offer().signature().toArray()
            });
  }

  private static void notes(Transaction tx, List<NewOrder> taken) {
    tx.batch(
        "INSERT INTO notes(job_id, at_ms, source, phase, text) VALUES (?,?,?,?,?)",
        taken,
        t ->
            new Object[] {
              t.job().jobId(), t.note().atMs(), t.note().source(), t.note().phase(), t.note().text()
            });
  }

  private static void outbox(Transaction tx, List<NewOrder> taken) {
    tx.batch(
        "INSERT INTO outbox(key, kind, job_id, target, calldata, state, created_at_ms, not_before)"
            + " VALUES (?,?,?,?,?,'DUE',?,clock_timestamp() + NULLIF(?,0) * interval '1 millisecond')"
            + " ON CONFLICT DO NOTHING",
        taken,
        t ->
            new Object[] {
              t.open().key(),
              t.open().kind().name(),
              t.open().jobId(),
              t.open().call().to(),
              t.open().call().data(),
              t.job().createdAtMs(),
              t.openAfter().toMillis()
            });
  }
}
