package network.assay.coordinator.app.jobs;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.placement.Placer;
import network.assay.coordinator.app.placement.ReplicaAssigner;
import network.assay.coordinator.app.placement.WaitingQueue;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.ChainEvents;
import network.assay.coordinator.app.store.ChainEvents.Shown;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Outbox.Entry;
import network.assay.coordinator.app.store.Outbox.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the transactions that jobs need at certain times. Any account may send them, but no other
 * party is certain to. Examples are a job's expiry, a retry after a device's timeout, the slashing
 * of stake after a FRAUD verdict, and the claim of a consumer's refund.
 */
public final class JobKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(JobKeeper.class);

  /** The most unsettled attempts processed in one step, earliest deadline first. */
  private static final int OPEN_MAX = 2_000;

  /** After this many failures a transaction is not retried, and needs an operator. */
  private static final int FAILURES_MAX = 10;

  /** The grace period after an unpaid order's deadline, in case its transaction is pending. */
  private static final long GIVE_UP_AFTER_S = 120;

  /** The blocks to wait before unlocking a job's stake, so that the agent can do it first. */
  private static final long RELEASE_AFTER_BLOCKS = 5;

  private static final int RELEASES_MAX = 50;

  private final Database database;
  private final Chain chain;
  private final OfferService offerService;
  private final Placer placer;
  private final LongSupplier clockMs;
  private final Runnable wake;
  private final WaitingQueue room;
  private final ReplicaAssigner replicas;
  private final ResultCallbacks callbacks;

  public JobKeeper(
      Database database,
      Chain chain,
      OfferService offerService,
      Placer placer,
      LongSupplier clockMs,
      Runnable wake,
      long callbackGasMax) {
    this.callbacks = new ResultCallbacks(database, chain, callbackGasMax);
    this.database = database;
    this.chain = chain;
    this.offerService = offerService;
    this.placer = placer;
    this.clockMs = clockMs;
    this.wake = wake;
    this.room = new WaitingQueue(database, chain, offerService, placer, clockMs);
    this.replicas = new ReplicaAssigner(database, chain, placer);
  }

  /** Checks the unsettled attempts once, and queues the transactions that are due. */
  public void step() {
    long nowS = chain.nowS();
    offerService.dropExpired(nowS);
    List<Attempt> waiting = new ArrayList<>();
    for (Attempt attempt : database.transaction(tx -> Jobs.open(tx, OPEN_MAX))) {
      try {
        tend(attempt, nowS, waiting);
      } catch (Chain.ChainUnavailable e) {
        throw e;
      } catch (RuntimeException e) {
        LOG.warn("job {}: {}", JobIds.text(attempt.jobId()), e.getMessage());
      }
    }
    releaseLocks(nowS);
    boolean owed = replicas.step(waiting);
    if (room.step(waiting.stream().filter(attempt -> !replicas.isOne(attempt)).toList()) || owed) {
      wake.run();
    }
  }

  private void releaseLocks(long nowS) {
    long beforeS = nowS - chain.pace().marginS(RELEASE_AFTER_BLOCKS, 0);
    for (Attempt attempt : database.transaction(tx -> Jobs.locked(tx, beforeS, RELEASES_MAX))) {
      chain
          .releaseLock(attempt.jobId(), shown(attempt).card())
          .ifPresent(call -> enqueue(attempt, Kind.RELEASE_LOCK, call));
    }
  }

  private void tend(Attempt attempt, long nowS, List<Attempt> waiting) {
    if (attempt.state() != JobState.REPORTED && !attempt.state().terminal()) {
      chain.keepAwake();
    }
    boolean late = nowS > attempt.deadlineS();
    switch (attempt.state()) {
      case NONE -> unpaid(attempt, nowS);
      case FUNDED -> {
        if (funded(attempt, late)) {
          waiting.add(attempt);
        }
      }
      case ASSIGNED -> {
        if (late) {
          silent(attempt, nowS);
        }
      }
      case RUNNING, CHECKPOINTED, COMMITTED -> {
        if (late && isOver(attempt, nowS)) {
          enqueue(attempt, Kind.EXPIRE, expire(attempt));
        }
      }
      case REPORTED -> reported(attempt, nowS);
      case DISPUTED, FINAL, REFUNDED, CANCELLED, EXPIRED -> {}
    }
  }

  /** Returns whether an overdue job can be closed: a metered job only after its closesAt time. */
  private boolean isOver(Attempt attempt, long nowS) {
    return !JobIds.isMetered(attempt.jobId())
        || nowS > chain.metered().orElseThrow().job(attempt.jobId()).closesAt();
  }

  private void unpaid(Attempt attempt, long nowS) {
    Job job = job(attempt);
    // If the consumer funded the order directly on chain, just wait for its JobFunded event.
    boolean isFunded =
        job.order().lane() == PaymentMethods.PRIOR_BALANCE
            && job.payment().signature().equals(Signature.NONE);
    if (nowS > job.order().orderDeadline() + GIVE_UP_AFTER_S
        && chain.state(attempt.jobId()) == JobState.NONE) {
      database.run(tx ->
          Jobs.giveUp(tx, attempt.jobId(), "the order's deadline passed before it was opened"));
      return;
    }
    // Choose another offer if every transaction that should have created the job has failed. The
    // coordinator may have crashed before it could handle the failure.
    boolean refused =
        !isFunded
            && database.transaction(tx ->
                !Outbox.owes(tx, attempt.jobId(), Kind.OPEN)
                    && Outbox.failures(tx, attempt.jobId(), Kind.OPEN)
                        == Outbox.count(tx, attempt.jobId(), Kind.OPEN));
    if (refused && attempt.attempt() == 1 && placer.place(attempt.jobId())) {
      wake.run();
    }
  }

  /** Expires a funded attempt if it is overdue. Returns whether the attempt still needs a node. */
  private boolean funded(Attempt attempt, boolean late) {
    if (late) {
      enqueue(attempt, Kind.EXPIRE, expire(attempt));
      return false;
    }
    return !database.transaction(tx ->
        Outbox.owes(tx, attempt.jobId(), Kind.JOIN) || Outbox.owes(tx, attempt.jobId(), Kind.OPEN));
  }

  /** Handles a device that did not accept in time: retries if allowed, otherwise refunds. */
  private void silent(Attempt attempt, long nowS) {
    Job job = job(attempt);
    boolean attemptsLeft = attempt.attempt() < job.order().attemptsMax();
    boolean stopped = database.transaction(tx -> Jobs.isStopped(tx, job.orderHash()));
    if (!stopped && attemptsLeft && nowS <= job.order().orderDeadline()) {
      if (attempt.offerHash() != null) {
        enqueue(
            attempt,
            Kind.RETRY,
            chain.retry(
                job.order(), attempt.attempt(), attempt.offerHash(), shown(attempt).card()));
      }
    } else if (!attemptsLeft || nowS > attempt.deadlineS() + chain.bounds().retryGraceS()) {
      enqueue(attempt, Kind.EXPIRE, expire(attempt));
    }
  }

  private void reported(Attempt attempt, long nowS) {
    if (nowS <= attempt.deadlineS()) {
      return;
    }
    boolean fraud = attempt.verdictCode() == VerdictCode.FRAUD.code();
    if (fraud && !attempt.slashed()) {
      Shown shown = shown(attempt);
      enqueue(attempt, Kind.SLASH, chain.slash(attempt.jobId(), shown.card(), shown.outcome()));
      return;
    }
    if (attempt.refunded().signum() == 0) {
      close(attempt, nowS);
      return;
    }
    long bucketS = chain.bounds().bucketS();
    long matureAfterS = Math.ceilDiv(attempt.deadlineS(), bucketS) * bucketS;
    if (nowS <= matureAfterS) {
      return;
    }
    Job job = job(attempt);
    if (chain.claimable(job.order().consumer()).signum() > 0) {
      enqueue(attempt, Kind.CLAIM, chain.claim(job.order().consumer()));
    } else {
      close(attempt, nowS);
    }
  }

  /** Settles the attempt, after delivering the result to the order's callback if it has one. */
  private void close(Attempt attempt, long nowS) {
    Job job = job(attempt);
    if (job.order().callback().isZero()
        || !callbacks.tend(
            attempt, job, shown(attempt), nowS, call -> enqueue(attempt, Kind.DELIVER, call))) {
      settle(attempt);
    }
  }

  private Call expire(Attempt attempt) {
    return chain.expire(attempt.jobId(), shown(attempt).card());
  }

  private Shown shown(Attempt attempt) {
    return database.transaction(tx -> ChainEvents.shown(tx, attempt.jobId()));
  }

  private Job job(Attempt attempt) {
    return database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
  }

  private void settle(Attempt attempt) {
    database.run(tx -> Jobs.settle(tx, attempt.jobId()));
  }

  private void enqueue(Attempt attempt, Kind kind, Call call) {
    if (kind != Kind.CLAIM && movedOn(attempt)) {
      return; // The job's state on chain has changed, but that event has not been read yet.
    }
    boolean owed =
        database.transaction(tx -> {
          Jobs.lock(tx, attempt.jobId());
          if (Outbox.owes(tx, attempt.jobId(), kind)
              || Outbox.failures(tx, attempt.jobId(), kind) >= FAILURES_MAX) {
            return false;
          }
          int next = Outbox.count(tx, attempt.jobId(), kind) + 1;
          String key =
              "%s/%s/%d"
                  .formatted(
                      kind.name().toLowerCase(java.util.Locale.ROOT),
                      JobIds.text(attempt.jobId()),
                      next);
          Entry entry = new Entry(key, kind, attempt.jobId(), call);
          return Outbox.add(tx, entry, clockMs.getAsLong());
        });
    if (owed) {
      wake.run();
    }
  }

  private boolean movedOn(Attempt attempt) {
    JobState state = chain.state(attempt.jobId());
    return state != attempt.state()
        && !(state == JobState.FINAL && attempt.state() == JobState.REPORTED);
  }

  public List<Attempt> open() {
    return database.transaction(tx -> Jobs.open(tx, OPEN_MAX));
  }
}
