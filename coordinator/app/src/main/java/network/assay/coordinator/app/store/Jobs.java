package network.assay.coordinator.app.store;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.coordinator.match.HardwareAsk;
import org.jspecify.annotations.Nullable;

/** Stores the orders that the coordinator accepted, and their attempts. */
public final class Jobs {
  private Jobs() {}

  /**
   * An accepted order.
   *
   * @param spec the specification's exact bytes, which hash to the order's specHash
   * @param attempt the number of the current attempt, starting at 1
   * @param unit {@code Offer.FIXED} or {@code Offer.RATE}
   */
  public record Job(
      Bytes32 orderHash,
      Order order,
      byte[] spec,
      Payment payment,
      int attempt,
      long createdAtMs,
      int unit) {
    public Job(
        Bytes32 orderHash,
        Order order,
        byte[] spec,
        Payment payment,
        int attempt,
        long createdAtMs) {
      this(orderHash, order, spec, payment, attempt, createdAtMs, Offer.FIXED);
    }

    public long jobId() {
      return JobIds.of(unit, orderHash, attempt);
    }

    public boolean isMetered() {
      return unit == Offer.RATE;
    }

    public boolean isInterruptible() {
      return isMeteredWith(ContainerFeature.INTERRUPTIBLE);
    }

    /**
     * Returns whether the job is metered and has the feature. False if its specification is lost.
     */
    public boolean isMeteredWith(ContainerFeature feature) {
      return isMetered() && spec.length > 0 && JobSpec.parse(spec).has(feature);
    }
  }

  /**
   * One attempt at an order, with the state derived from the chain's events.
   *
   * @param offerHash the offer that the coordinator chose, or that was assigned on chain
   * @param deadlineS the deadline of the current state, in chain time
   * @param verdictCode 0 before a report
   * @param settled whether the coordinator has nothing left to do for the attempt
   * @param unplaced the reason why the coordinator gave up finding an offer, or null
   * @param stalled whether the oracles have long been waiting for the provider
   */
  public record Attempt(
      long jobId,
      Bytes32 orderHash,
      int attempt,
      @Nullable Bytes32 offerHash,
      @Nullable Address device,
      JobState state,
      long deadlineS,
      BigInteger amount,
      long epoch,
      int verdictCode,
      BigInteger paid,
      BigInteger refunded,
      @Nullable String reportTx,
      boolean slashed,
      boolean settled,
      @Nullable String unplaced,
      boolean stalled) {
    /** Whether the current verdict pays the provider for a result. */
    public boolean isPaid() {
      return verdictCode == VerdictCode.OK.code() || verdictCode == VerdictCode.PARTIAL.code();
    }

    /**
     * Whether the job's verdict is neither OK nor PARTIAL, or it was refunded without a verdict.
     */
    public boolean isRefunded() {
      return verdictCode == 0 ? state == JobState.REFUNDED : !isPaid();
    }
  }

  private static final String JOB =
      "SELECT order_hash, order_words, spec, valid_after, valid_before, payment_signature, attempt,"
          + " created_at_ms, unit FROM jobs ";
  private static final String ATTEMPT =
      "SELECT job_id, order_hash, attempt, offer_hash, device, chain_state, chain_deadline_s,"
          + " chain_amount, chain_epoch, verdict_code, paid, refunded, report_tx, slashed, settled,"
          + " unplaced, stalled FROM attempts ";

  private static Job job(ResultSet row) throws SQLException {
    Order order = Order.fromWords(row.getBytes(2));
    return new Job(
        Bytes32.of(row.getBytes(1)),
        order,
        row.getBytes(3),
        Payment.inLane(order.lane(), row.getLong(4), row.getLong(5), row.getBytes(6)),
        row.getInt(7),
        row.getLong(8),
        row.getInt(9));
  }

  private static Attempt attempt(ResultSet row) throws SQLException {
    byte[] offer = row.getBytes(4);
    byte[] device = row.getBytes(5);
    return new Attempt(
        row.getLong(1),
        Bytes32.of(row.getBytes(2)),
        row.getInt(3),
        offer == null ? null : Bytes32.of(offer),
        device == null ? null : Address.of(device),
        JobState.of(row.getInt(6)),
        row.getLong(7),
        integer(row.getBigDecimal(8)),
        row.getLong(9),
        row.getInt(10),
        integer(row.getBigDecimal(11)),
        integer(row.getBigDecimal(12)),
        row.getString(13),
        row.getBoolean(14),
        row.getBoolean(15),
        row.getString(16),
        row.getBoolean(17));
  }

  private static BigInteger integer(BigDecimal value) {
    return value.toBigIntegerExact();
  }

  /** Stores an order with its input and first attempt. Returns false if it already exists. */
  public static boolean insert(Transaction tx, Job job, byte[] input) {
    return insert(tx, job, input, HardwareAsk.ANY);
  }

  static boolean insert(Transaction tx, Job job, byte[] input, HardwareAsk hardware) {
    if (JobRows.insert(tx, List.of(new JobRows.Row(job, hardware))).isEmpty()) {
      return false;
    }
    tx.sql("INSERT INTO inputs(order_hash, bytes) VALUES (?,?)", job.orderHash(), input).update();
    insertAttempt(tx, job.jobId(), job.orderHash(), job.attempt());
    return true;
  }

  /** Adds a fixed-price attempt in state NONE, unless it already exists. */
  public static void insertAttempt(Transaction tx, Bytes32 orderHash, int attempt) {
    insertAttempt(tx, JobIds.of(orderHash, attempt), orderHash, attempt);
  }

  static void insertAttempt(Transaction tx, long jobId, Bytes32 orderHash, int attempt) {
    tx.sql(
            "INSERT INTO attempts(job_id, order_hash, attempt, chain_state) VALUES (?,?,?,0)"
                + " ON CONFLICT DO NOTHING",
            jobId,
            orderHash,
            attempt)
        .update();
    tx.sql(
            "UPDATE jobs SET attempt=? WHERE order_hash=? AND attempt<?",
            attempt,
            orderHash,
            attempt)
        .update();
  }

  public static Optional<Job> find(Transaction tx, Bytes32 orderHash) {
    return tx.sql(JOB + "WHERE order_hash=?", orderHash).query((row, _) -> job(row)).optional();
  }

  public static Optional<Job> findByJobId(Transaction tx, long jobId) {
    return tx.sql(
            JOB + "WHERE order_hash = (SELECT order_hash FROM attempts WHERE job_id=?)", jobId)
        .query((row, _) -> job(row))
        .optional();
  }

  /** Returns the newest orders of one consumer, or of all if the consumer is null. */
  public static List<Job> newest(Transaction tx, @Nullable Address consumer, int max) {
    return page(tx, new Filter(Optional.ofNullable(consumer), false, Optional.empty()), max);
  }

  public static List<Job> page(Transaction tx, Filter filter, int max) {
    StringBuilder query = new StringBuilder(JOB + "WHERE true");
    List<Object> values = new ArrayList<>();
    filter
        .consumer()
        .ifPresent(consumer -> {
          query.append(" AND consumer=?");
          values.add(consumer);
        });
    filter
        .before()
        .ifPresent(last -> {
          query.append(" AND (created_at_ms, order_hash) < (?, ?)");
          values.add(last.createdAtMs());
          values.add(last.orderHash());
        });
    if (filter.onlyOpen()) {
      query.append(" AND order_hash IN (SELECT order_hash FROM attempts WHERE NOT settled)");
    }
    values.add(max);
    return tx.sql(query + " ORDER BY created_at_ms DESC, order_hash DESC LIMIT ?", values.toArray())
        .query((row, _) -> job(row))
        .list();
  }

  /**
   * The criteria for listing orders.
   *
   * @param before the last order of the previous page
   */
  public record Filter(Optional<Address> consumer, boolean onlyOpen, Optional<Job> before) {}

  public static Optional<Attempt> attempt(Transaction tx, long jobId) {
    return tx.sql(ATTEMPT + "WHERE job_id=?", jobId).query((row, _) -> attempt(row)).optional();
  }

  /** Locks the attempt until the transaction ends, to serialise decisions about it. */
  public static void lock(Transaction tx, long jobId) {
    tx.sql("SELECT 1 FROM attempts WHERE job_id=? FOR UPDATE", jobId).query((_, _) -> true).list();
  }

  public static Set<Long> known(Transaction tx, Set<Long> jobIds) {
    return Set.copyOf(
        tx.sql("SELECT job_id FROM attempts WHERE job_id=ANY(?)")
            .param(jobIds.toArray(Long[]::new))
            .query((row, _) -> row.getLong(1))
            .list());
  }

  public static Set<Address> devices(Transaction tx, Set<Long> jobIds) {
    return Set.copyOf(
        tx.sql("SELECT DISTINCT device FROM attempts WHERE job_id=ANY(?) AND device IS NOT NULL")
            .param(jobIds.toArray(Long[]::new))
            .query((row, _) -> Address.of(row.getBytes(1)))
            .list());
  }

  public static List<Attempt> attempts(Transaction tx, Bytes32 orderHash) {
    return tx.sql(ATTEMPT + "WHERE order_hash=? ORDER BY attempt", orderHash)
        .query((row, _) -> attempt(row))
        .list();
  }

  /** Returns unsettled attempts, earliest deadline first. */
  public static List<Attempt> open(Transaction tx, int max) {
    return tx.sql(ATTEMPT + "WHERE NOT settled ORDER BY chain_deadline_s LIMIT ?", max)
        .query((row, _) -> attempt(row))
        .list();
  }

  /**
   * Returns refunded attempts whose stake is still locked, although their liability window (the
   * time in which a FRAUD verdict is still possible) ended before {@code beforeS}.
   */
  public static List<Attempt> locked(Transaction tx, long beforeS, int max) {
    return tx.sql(
            ATTEMPT + "WHERE liable_until_s<? ORDER BY liable_until_s DESC LIMIT ?", beforeS, max)
        .query((row, _) -> attempt(row))
        .list();
  }

  /** Returns paid attempts whose reported result has not been checked, earliest deadline first. */
  public static List<Attempt> unchecked(Transaction tx, int max) {
    return tx.sql(
            ATTEMPT
                + "WHERE NOT settled AND NOT result_checked AND verdict_code IN (1, 2) ORDER BY chain_deadline_s LIMIT ?",
            max)
        .query((row, _) -> attempt(row))
        .list();
  }

  public static int setChecked(Transaction tx, List<Long> jobIds) {
    // Skip rows that another transaction has locked, to avoid a deadlock with the storing of chain
    // events. Those attempts are checked again later.
    return tx.sql(
            "UPDATE attempts SET result_checked=true WHERE job_id IN (SELECT job_id FROM attempts WHERE job_id=ANY(?) FOR UPDATE SKIP LOCKED)")
        .param(jobIds.toArray(Long[]::new))
        .update();
  }

  /** Returns attempts that have no verdict, though their result arrived before {@code beforeMs}. */
  public static List<Attempt> unjudged(Transaction tx, long beforeMs, int max) {
    return tx.sql(
            ATTEMPT
                + "JOIN results USING (job_id) WHERE NOT settled AND chain_state IN (?,?) AND received_at_ms<? ORDER BY stalled, received_at_ms DESC LIMIT ?",
            StateCodes.of(JobState.RUNNING),
            StateCodes.of(JobState.COMMITTED),
            beforeMs,
            max)
        .query((row, _) -> attempt(row))
        .list();
  }

  public static boolean setStalled(Transaction tx, long jobId, boolean stalled) {
    return tx.sql("UPDATE attempts SET stalled=? WHERE job_id=?", stalled, jobId).update() == 1;
  }

  /** Returns the attempts that are assigned to the device and have no verdict yet. */
  public static List<Attempt> assigned(Transaction tx, Address device) {
    return tx.sql(
            ATTEMPT + "WHERE device=? AND NOT settled AND chain_state IN (?,?,?) ORDER BY job_id",
            device,
            StateCodes.of(JobState.ASSIGNED),
            StateCodes.of(JobState.RUNNING),
            StateCodes.of(JobState.COMMITTED))
        .query((row, _) -> attempt(row))
        .list();
  }

  /** Returns the attempts that were matched with the device, but not yet assigned on chain. */
  public static List<Attempt> pending(Transaction tx, Address device) {
    return tx.sql(
            ATTEMPT + "WHERE device=? AND NOT settled AND chain_state IN (?,?)",
            device,
            StateCodes.of(JobState.NONE),
            StateCodes.of(JobState.FUNDED))
        .query((row, _) -> attempt(row))
        .list();
  }

  /** Marks the order as stopped, so that no new work starts. The first stop time is kept. */
  public static void stop(Transaction tx, Bytes32 orderHash, long nowMs) {
    tx.sql(
            "UPDATE jobs SET stopped_at_ms=coalesce(stopped_at_ms, ?) WHERE order_hash=?",
            nowMs,
            orderHash)
        .update();
  }

  public static boolean isStopped(Transaction tx, Bytes32 orderHash) {
    return tx.sql("SELECT stopped_at_ms IS NOT NULL FROM jobs WHERE order_hash=?", orderHash)
        .query((row, _) -> row.getBoolean(1))
        .optional()
        .orElse(false);
  }

  public static HardwareAsk hardware(Transaction tx, Bytes32 orderHash) {
    return tx.sql("SELECT hardware FROM jobs WHERE order_hash=?", orderHash)
        .query((row, _) -> HardwareText.ask(row.getString(1)))
        .optional()
        .orElse(HardwareAsk.ANY);
  }

  /**
   * Counts the device's GPUs that jobs use or are matched with. The device must not share GPUs.
   *
   * @param unit the offer's pricing unit; for per-second offers, interruptible jobs are not counted
   */
  public static int cardsTaken(Transaction tx, Address device, int unit) {
    return tx.sql(
            "SELECT coalesce(sum(cards), 0)::int FROM attempts JOIN jobs USING (order_hash)"
                + " WHERE device=? AND NOT settled AND NOT vacated AND NOT (interruptible AND ?)"
                + " AND chain_state IN (?,?,?,?,?,?)",
            device,
            unit == Offer.RATE,
            StateCodes.of(JobState.NONE),
            StateCodes.of(JobState.FUNDED),
            StateCodes.of(JobState.ASSIGNED),
            StateCodes.of(JobState.RUNNING),
            StateCodes.of(JobState.CHECKPOINTED),
            StateCodes.of(JobState.COMMITTED))
        .query((row, _) -> row.getInt(1))
        .single();
  }

  public static boolean isInterruptible(Transaction tx, long jobId) {
    return tx.sql(
            "SELECT interruptible FROM attempts JOIN jobs USING (order_hash) WHERE job_id=?", jobId)
        .query((row, _) -> row.getBoolean(1))
        .optional()
        .orElse(false);
  }

  /** Records that a metered job has stopped using its machine. Returns true only the first time. */
  public static boolean vacate(Transaction tx, long jobId) {
    return JobIds.isMetered(jobId)
        && tx.sql("UPDATE attempts SET vacated=true WHERE job_id=? AND NOT vacated", jobId).update()
            > 0;
  }

  /** Counts the device's jobs that have stopped locally but are still RUNNING on chain. */
  public static int vacated(Transaction tx, Address device) {
    return tx.sql(
            "SELECT count(*) FROM attempts WHERE device=? AND NOT settled AND vacated AND chain_state=?",
            device,
            StateCodes.of(JobState.RUNNING))
        .query(Integer.class)
        .single();
  }

  public static Set<Address> devicesTried(Transaction tx, Bytes32 orderHash, int before) {
    return attempts(tx, orderHash).stream()
        .filter(a -> a.attempt() < before)
        .map(Attempt::device)
        .filter(java.util.Objects::nonNull)
        .map(java.util.Objects::requireNonNull)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Records the offer and device chosen for the attempt. Null clears the choice. */
  public static void choose(
      Transaction tx, long jobId, @Nullable Bytes32 offerHash, @Nullable Address device) {
    tx.sql("UPDATE attempts SET offer_hash=?, device=? WHERE job_id=?", offerHash, device, jobId)
        .update();
  }

  public static void settle(Transaction tx, long jobId) {
    tx.sql("UPDATE attempts SET settled=true WHERE job_id=?", jobId).update();
  }

  /** Settles an attempt that found no offer and was not charged, and records the reason. */
  public static void giveUp(Transaction tx, long jobId, String reason) {
    tx.sql("UPDATE attempts SET settled=true, unplaced=? WHERE job_id=?", clip(reason), jobId)
        .update();
  }

  public static Optional<byte[]> input(Transaction tx, Bytes32 orderHash) {
    return tx.sql("SELECT bytes FROM inputs WHERE order_hash=?", orderHash)
        .query((row, _) -> row.getBytes(1))
        .optional();
  }

  private static String clip(String text) {
    return text.length() <= 1_000 ? text : text.substring(0, 1_000);
  }
}
