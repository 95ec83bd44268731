package network.assay.coordinator.app.store;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.VerdictCode;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stores the contracts' events for this coordinator's jobs. An attempt's state is derived only from
 * its events, so it can be rebuilt after a reorganisation or from an empty database.
 */
public final class ChainEvents {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final TypeReference<Map<String, String>> VALUES = new TypeReference<>() {};

  private static final String SELECT =
      "SELECT name, job_id, members::text, block, log_index, block_hash, tx_hash, at_s"
          + " FROM chain_events";

  private ChainEvents() {}

  public record Dated(JobEvent event, long atS) {}

  private static Dated read(ResultSet row) throws SQLException {
    return new Dated(
        new JobEvent(
            row.getString(1),
            row.getLong(2),
            JSON.readValue(row.getString(3), VALUES),
            row.getLong(4),
            row.getInt(5),
            row.getString(6),
            row.getString(7)),
        row.getLong(8));
  }

  public static List<Dated> of(Transaction tx, long jobId) {
    return tx.sql(SELECT + " WHERE job_id=? ORDER BY block, log_index", jobId)
        .query((row, _) -> read(row))
        .list();
  }

  /**
   * The job's record, in the form that calls to the market contract must supply.
   *
   * @param outcome the verdict's record, which is meaningful only once the job is REPORTED
   */
  public record Shown(JobCard card, JobOutcome outcome) {}

  public static Shown shown(Transaction tx, long jobId) {
    Fold fold = new Fold();
    of(tx, jobId).forEach(fold::add);
    return fold.shown();
  }

  /** Stores the events and updates their attempts. Duplicate events have no effect. */
  public static void append(Transaction tx, List<JobEvent> events, long atS) {
    if (events.isEmpty()) {
      return;
    }
    insert(tx, events, atS);
    refold(tx, events.stream().map(JobEvent::jobId).collect(Collectors.toSet()));
    Webhooks.enqueue(tx, events, atS);
  }

  static void insert(Transaction tx, List<JobEvent> events, long atS) {
    tx.batch(
        "INSERT INTO chain_events(name, job_id, members, block, log_index, block_hash, tx_hash,"
            + " at_s) VALUES (?,?,?::jsonb,?,?,?,?,?) ON CONFLICT DO NOTHING",
        events,
        event ->
            new Object[] {
              event.name(),
              event.jobId(),
              JSON.writeValueAsString(event.values()),
              event.block(),
              event.logIndex(),
              event.blockHash(),
              event.txHash(),
              atS
            });
  }

  /** Deletes all events above the block, and returns the ids of the affected jobs. */
  public static List<Long> dropAbove(Transaction tx, long block) {
    List<Long> jobs =
        tx.sql("SELECT DISTINCT job_id FROM chain_events WHERE block>?", block)
            .query((row, _) -> row.getLong(1))
            .list();
    tx.sql("DELETE FROM chain_events WHERE block>?", block).update();
    refold(tx, Set.copyOf(jobs));
    return jobs;
  }

  /** An attempt's state, computed by applying its events in order. */
  private static final class Fold {
    JobState state = JobState.NONE;
    long deadlineS;
    BigInteger amount = BigInteger.ZERO;
    long epoch;
    long block;
    int code;
    BigInteger paid = BigInteger.ZERO;
    BigInteger refunded = BigInteger.ZERO;
    @Nullable String reportTx;
    boolean slashed;
    @Nullable Bytes32 offerHash;
    @Nullable Address device;
    Bytes32 orderHash = Bytes32.ZERO;
    Address consumer = Address.ZERO;
    Address provider = Address.ZERO;
    long deviceIndex;
    Bytes32 resultHash = Bytes32.ZERO;

    /** The part of {@link #paid} that the most recent verdict awarded. */
    BigInteger part = BigInteger.ZERO;

    /**
     * The time until which a refunded job can still be judged FRAUD; null if no stake is locked.
     */
    @Nullable Long liableUntilS;

    JobState undisputed = JobState.NONE;
    long undisputedDeadlineS;

    void add(Dated dated) {
      JobEvent event = dated.event();
      block = event.block();
      switch (event.name()) {
        case "JobFunded" -> {
          enter(JobState.FUNDED, event, "deadline");
          amount = number(event, "amount");
          orderHash = Bytes32.fromHex(event.value("orderHash"));
          consumer = Address.fromHex(event.value("consumer"));
        }
        case "JobOpened" -> {
          enter(JobState.RUNNING, event, "runUntil");
          orderHash = Bytes32.fromHex(event.value("orderHash"));
          consumer = Address.fromHex(event.value("consumer"));
          join(event);
          epoch = number(event, "epoch").longValue();
        }
        case "JobAssigned" -> {
          enter(JobState.ASSIGNED, event, "acceptUntil");
          join(event);
        }
        case "JobAccepted" -> {
          enter(JobState.RUNNING, event, "runUntil");
          epoch = number(event, "epoch").longValue();
        }
        case "WorkCommitted" -> enter(JobState.COMMITTED, event, "reportUntil");
        case "ReportTimeExtended" -> deadlineS = number(event, "reportUntil").longValue();
        case "JobReported" -> {
          paid = number(event, "paid");
          part = paid;
          report(event, amount.subtract(paid));
        }
        case "LockHeld" -> liableUntilS = number(event, "liableUntil").longValue();
        case "LockReleased" -> liableUntilS = null;
        case "RateJobOpened" -> {
          enter(JobState.RUNNING, event, "runUntil");
          orderHash = Bytes32.fromHex(event.value("orderHash"));
          consumer = Address.fromHex(event.value("consumer"));
          join(event);
          epoch = number(event, "epoch").longValue();
        }
        case "ToppedUp", "JobStopping" -> deadlineS = number(event, "runUntil").longValue();
        case "VoucherPaid" -> paid = number(event, "paid");
        case "RateVerdict" -> judge(event);
        case "RateJobClosed" -> state = JobState.REFUNDED;
        case "JobRefunded" -> refunded = refunded.add(number(event, "amount"));
        case "JobExpired" -> expire(JobState.of(number(event, "from").intValue()));
        case "JobCancelled" -> state = JobState.CANCELLED;
        case "JobFailed" -> state = JobState.REFUNDED;
        case "JobSlashed" -> slashed = true;
        case "DisputeOpened" -> {
          undisputed = state;
          undisputedDeadlineS = deadlineS;
          enter(JobState.DISPUTED, event, "resolveUntil");
        }
        case "DisputeResolved" -> rule(event, dated.atS());
        default -> {} // Other events do not change the attempt's state.
      }
    }

    /** Applies a metered job's verdict. A CHECKPOINT changes only the amount paid. */
    private void judge(JobEvent event) {
      paid = number(event, "cumulative");
      part = number(event, "paid");
      if (number(event, "code").intValue() == VerdictCode.CHECKPOINT.code()) {
        return;
      }
      report(event, number(event, "refunded"));
    }

    /** Applies a verdict. If the job was already refunded, the refund is not counted again. */
    private void report(JobEvent event, BigInteger refund) {
      if (state != JobState.REFUNDED) {
        refunded = refunded.add(refund);
      }
      enter(JobState.REPORTED, event, "challengeUntil");
      code = number(event, "code").intValue();
      resultHash = Bytes32.fromHex(event.value("resultHash"));
      reportTx = event.txHash();
      liableUntilS = null;
    }

    /**
     * Applies a dispute's ruling. An upheld verdict restores the state before the dispute.
     * Otherwise the ruling's verdict replaces it and is final at once.
     */
    private void rule(JobEvent event, long atS) {
      if (Boolean.parseBoolean(event.value("upheld"))) {
        state = undisputed;
        deadlineS = undisputedDeadlineS;
        return;
      }
      state = JobState.REPORTED;
      deadlineS = atS - 1;
      code = number(event, "code").intValue();
      BigInteger more = number(event, "paid").subtract(part);
      part = part.add(more);
      paid = paid.add(more);
      refunded = refunded.subtract(more);
    }

    private void join(JobEvent event) {
      amount = number(event, "price");
      offerHash = Bytes32.fromHex(event.value("offerHash"));
      device = Address.fromHex(event.value("device"));
      provider = Address.fromHex(event.value("provider"));
      deviceIndex = number(event, "deviceIndex").longValue();
    }

    Shown shown() {
      Bytes32 joined = offerHash == null ? Bytes32.ZERO : offerHash;
      JobCard card =
          new JobCard(JobCard.termsOf(orderHash, joined), consumer, provider, deviceIndex, amount);
      long challengeUntilS = state == JobState.DISPUTED ? undisputedDeadlineS : deadlineS;
      return new Shown(card, new JobOutcome(code, paid, resultHash, challengeUntilS));
    }

    private void enter(JobState next, JobEvent event, String deadline) {
      state = next;
      deadlineS = number(event, deadline).longValue();
    }

    private void expire(JobState from) {
      boolean beforeAccept = from == JobState.FUNDED || from == JobState.ASSIGNED;
      state = beforeAccept ? JobState.EXPIRED : JobState.REFUNDED;
    }

    private static BigInteger number(JobEvent event, String member) {
      return new BigInteger(event.value(member));
    }
  }

  /** Recomputes the state of these attempts from their stored events. */
  static void refold(Transaction tx, Set<Long> jobs) {
    Map<Long, Fold> folds = new HashMap<>();
    jobs.forEach(job -> folds.put(job, new Fold()));
    tx.sql(SELECT + " WHERE job_id=ANY(?) ORDER BY block, log_index")
        .param(jobs.toArray(Long[]::new))
        .query((row, _) -> read(row))
        .list()
        .forEach(dated -> Objects.requireNonNull(folds.get(dated.event().jobId())).add(dated));
    // A fixed order prevents deadlocks between transactions that update several attempts.
    tx.batch(
        UPDATE, new TreeMap<>(folds).entrySet(), each -> values(each.getKey(), each.getValue()));
  }

  private static final String UPDATE =
      "UPDATE attempts SET chain_state=?, chain_deadline_s=?, chain_amount=?, chain_epoch=?,"
          + " chain_block=?, verdict_code=?, paid=?, refunded=?, report_tx=?, slashed=?,"
          + " settled=?, unplaced=NULL, offer_hash=coalesce(?, offer_hash),"
          + " device=coalesce(?, device), liable_until_s=? WHERE job_id=?";

  private static @Nullable Object[] values(long jobId, Fold fold) {
    boolean over =
        fold.state == JobState.EXPIRED
            || fold.state == JobState.CANCELLED
            || fold.state == JobState.REFUNDED;
    return new @Nullable Object[] {
      StateCodes.of(fold.state),
      fold.deadlineS,
      fold.amount,
      fold.epoch,
      fold.block,
      fold.code,
      fold.paid,
      fold.refunded,
      fold.reportTx,
      fold.slashed,
      over,
      fold.offerHash,
      fold.device,
      fold.liableUntilS,
      jobId
    };
  }
}
