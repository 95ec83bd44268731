package network.assay.coordinator.app.store;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import org.jspecify.annotations.Nullable;

/**
 * The durable queue of chain transactions to send. An entry and its calldata are written in the
 * same database transaction as the decision to send it. Each entry has a unique key and is sent
 * only once, so a crash neither loses nor duplicates a transaction. A coordinator claims an entry
 * (reserves it for a limited time) before it sends the transaction.
 */
public final class Outbox {
  private Outbox() {}

  public enum Kind {
    OPEN,
    JOIN,
    RETRY,
    EXPIRE,
    SLASH,
    CLAIM,
    DELIVER,
    TOP_UP,
    /** A transfer that a client signed. */
    PAY,
    /** The refund to the payer of unused funds at a deposit address. */
    GIVE_BACK,
    OPEN_SESSION,
    CLAIM_VOUCHERS,
    /** The token approval or the deposit for the bond that a complaint requires. */
    FUND_BOND,
    COMPLAIN,
    /** A step of an appeal: drawing its panel, closing it without a ruling, or settling a bond. */
    ADVANCE_CASE,
    /** The unlocking of a provider's stake once a refunded job can no longer be judged FRAUD. */
    RELEASE_LOCK
  }

  /** A transaction to send. Its {@code key} is its unique id in the outbox, and is never reused. */
  public record Entry(String key, Kind kind, long jobId, Call call) {}

  private static Entry read(ResultSet row) throws SQLException {
    return new Entry(
        row.getString(1),
        Kind.valueOf(row.getString(2)),
        row.getLong(3),
        new Call(Address.of(row.getBytes(4)), row.getBytes(5)));
  }

  /** Queues a transaction. Returns false if its key already exists, in any state. */
  public static boolean add(Transaction tx, Entry entry, long nowMs) {
    return add(tx, entry, nowMs, Duration.ZERO);
  }

  /**
   * Queues a transaction with a delay. Returns false if its key already exists.
   *
   * @param after the delay before sending, during which {@link #replace} can change the call
   */
  public static boolean add(Transaction tx, Entry entry, long nowMs, Duration after) {
    return tx.sql(
                "INSERT INTO outbox(key, kind, job_id, target, calldata, state, created_at_ms,"
                    + " not_before) VALUES (?,?,?,?,?,'DUE',?,"
                    + " clock_timestamp() + NULLIF(?,0) * interval '1 millisecond')"
                    + " ON CONFLICT DO NOTHING",
                entry.key(),
                entry.kind().name(),
                entry.jobId(),
                entry.call().to(),
                entry.call().data(),
                nowMs,
                after.toMillis())
            .update()
        == 1;
  }

  /**
   * Replaces the call of the job's delayed transaction of this kind, and ends the delay.
   *
   * @return false if there is none, or if a coordinator has already picked it up for sending
   */
  public static boolean replace(Transaction tx, long jobId, Kind kind, Call call) {
    return replace(tx, jobId, kind, call, Duration.ZERO);
  }

  /** Like the overload without {@code wait}, but delays the transaction again by {@code wait}. */
  public static boolean replace(Transaction tx, long jobId, Kind kind, Call call, Duration wait) {
    return tx.sql(
                "UPDATE outbox SET target=?, calldata=?,"
                    + " not_before=clock_timestamp() + NULLIF(?,0) * interval '1 millisecond'"
                    + " WHERE job_id=? AND kind=?"
                    + " AND state='DUE' AND claim=0 AND not_before IS NOT NULL",
                call.to(),
                call.data(),
                wait.toMillis(),
                jobId,
                kind.name())
            .update()
        == 1;
  }

  /**
   * Cancels the job's transactions of this kind that no coordinator has picked up for sending.
   *
   * @return whether any were cancelled
   */
  public static boolean withdraw(Transaction tx, long jobId, Kind kind, String reason, long nowMs) {
    return tx.sql(
                "UPDATE outbox SET state='FAILED', reason=?, done_at_ms=? WHERE job_id=? AND kind=?"
                    + " AND state='DUE' AND claim=0",
                reason,
                nowMs,
                jobId,
                kind.name())
            .update()
        > 0;
  }

  /** Like {@link #withdraw}, but cancels only transactions that were queued with a delay. */
  public static boolean withdrawWaiting(
      Transaction tx, long jobId, Kind kind, String reason, long nowMs) {
    return tx.sql(
                "UPDATE outbox SET state='FAILED', reason=?, done_at_ms=? WHERE job_id=? AND kind=?"
                    + " AND state='DUE' AND claim=0 AND not_before IS NOT NULL",
                reason,
                nowMs,
                jobId,
                kind.name())
            .update()
        > 0;
  }

  /**
   * An entry that this coordinator has reserved for sending. {@code claim} counts the entry's
   * reservations, so that a coordinator whose reservation was taken over cannot record a result.
   */
  public record Claimed(Entry entry, long claim) {}

  /**
   * Reserves due transactions for sending, oldest first, and skips those already reserved. Another
   * coordinator can take over a reservation that is not renewed within {@code term}.
   *
   * @param holder the unique id of this process
   */
  public static List<Claimed> claim(Transaction tx, String holder, Duration term, int max) {
    return tx.sql(
            "WITH due AS MATERIALIZED (SELECT key AS k FROM outbox WHERE state='DUE'"
                + " AND (claimed_until IS NULL OR claimed_until<clock_timestamp())"
                + " AND (not_before IS NULL OR not_before<clock_timestamp())"
                + " ORDER BY created_at_ms LIMIT ? FOR UPDATE SKIP LOCKED)"
                + " UPDATE outbox SET claim=claim+1, claimed_by=?,"
                + " claimed_until=clock_timestamp() + ? * interval '1 millisecond'"
                + " FROM due WHERE key=k RETURNING key, kind, job_id, target, calldata, claim",
            max,
            holder,
            term.toMillis())
        .query((row, _) -> new Claimed(read(row), row.getLong(6)))
        .list();
  }

  /** Makes the holder's reservations of these outbox entries last for {@code term} from now. */
  public static void renew(Transaction tx, String holder, Duration term, Collection<String> keys) {
    tx.sql(
            "UPDATE outbox SET claimed_until=clock_timestamp() + ? * interval '1 millisecond'"
                + " WHERE state='DUE' AND claimed_by=? AND key=ANY(?)",
            term.toMillis(),
            holder,
            keys.toArray(String[]::new))
        .update();
  }

  public static void release(Transaction tx, String holder) {
    tx.sql(
            "UPDATE outbox SET claimed_by=NULL, claimed_until=NULL WHERE state='DUE' AND claimed_by=?",
            holder)
        .update();
  }

  /** The outcome of a transaction so far. Its {@code state} is DUE, DONE or FAILED. */
  public record End(String state, @Nullable String txHash, @Nullable String reason) {}

  public static Optional<Entry> find(Transaction tx, String key) {
    return tx.sql("SELECT key, kind, job_id, target, calldata FROM outbox WHERE key=?", key)
        .query((row, _) -> read(row))
        .optional();
  }

  public static Optional<End> end(Transaction tx, String key) {
    return tx.sql("SELECT state, tx_hash, reason FROM outbox WHERE key=?", key)
        .query((row, _) -> new End(row.getString(1), row.getString(2), row.getString(3)))
        .optional();
  }

  /** Returns whether the job has a pending (DUE) transaction of this kind. */
  public static boolean owes(Transaction tx, long jobId, Kind kind) {
    return !tx.sql(
            "SELECT 1 FROM outbox WHERE job_id=? AND kind=? AND state='DUE'", jobId, kind.name())
        .query((_, _) -> true)
        .list()
        .isEmpty();
  }

  /** A transaction's kind and its state: DUE, DONE or FAILED. */
  public record Status(Kind kind, String state) {}

  /** All transactions of these kinds for the job, in one consistent read. */
  public static List<Status> statuses(Transaction tx, long jobId, List<Kind> kinds) {
    return tx.sql(
            "SELECT kind, state FROM outbox WHERE job_id=? AND kind=ANY(?)",
            jobId,
            kinds.stream().map(Kind::name).toArray(String[]::new))
        .query((row, _) -> new Status(Kind.valueOf(row.getString(1)), row.getString(2)))
        .list();
  }

  public static int failures(Transaction tx, long jobId, Kind kind) {
    return tx.sql(
            "SELECT 1 FROM outbox WHERE job_id=? AND kind=? AND state='FAILED'", jobId, kind.name())
        .query((_, _) -> true)
        .list()
        .size();
  }

  /**
   * Counts the job's transactions of this kind in any state. Callers use the count to build a
   * unique key for the next outbox entry.
   */
  public static int count(Transaction tx, long jobId, Kind kind) {
    return tx.sql("SELECT 1 FROM outbox WHERE job_id=? AND kind=?", jobId, kind.name())
        .query((_, _) -> true)
        .list()
        .size();
  }

  public record Done(Claimed claimed, String txHash) {}

  /** Marks mined transactions as DONE, except those that another coordinator has taken over. */
  public static void done(Transaction tx, List<Done> all, long nowMs) {
    tx.batch(
        "UPDATE outbox SET state='DONE', tx_hash=?, done_at_ms=?"
            + " WHERE key=? AND claim=? AND state='DUE'",
        all,
        done ->
            new Object[] {
              done.txHash(), nowMs, done.claimed().entry().key(), done.claimed().claim()
            });
  }

  /** Marks a transaction as FAILED. Returns false if another coordinator has taken it over. */
  public static boolean failed(
      Transaction tx, Claimed claimed, @Nullable String txHash, String reason, long nowMs) {
    return tx.sql(
                "UPDATE outbox SET state='FAILED', tx_hash=?, reason=?, done_at_ms=?"
                    + " WHERE key=? AND claim=? AND state='DUE'",
                txHash,
                reason.length() <= 1_000 ? reason : reason.substring(0, 1_000),
                nowMs,
                claimed.entry().key(),
                claimed.claim())
            .update()
        == 1;
  }
}
