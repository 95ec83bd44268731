package network.assay.coordinator.app.api;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.internal.PurchaseLabel;
import network.assay.contracts.protocol.internal.PurchaseState;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.coordinator.app.api.model.JobResponse;
import network.assay.coordinator.app.api.model.JobResponse.AttemptResponse;
import network.assay.coordinator.app.api.model.JobResponse.JobSummary;
import network.assay.coordinator.app.api.model.JobResponse.Metered;
import network.assay.coordinator.app.api.model.JobResponse.Purchase;
import network.assay.coordinator.app.api.model.JobResponse.State;
import network.assay.coordinator.app.api.model.JobResponse.StateEvent;
import network.assay.coordinator.app.api.model.JobResponse.TimelineLine;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.json.JobId;
import network.assay.coordinator.app.orders.Submission;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Billing;
import network.assay.coordinator.app.store.ChainEvents;
import network.assay.coordinator.app.store.ChainEvents.Dated;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Deletions;
import network.assay.coordinator.app.store.JobEvent;
import network.assay.coordinator.app.store.JobLogs;
import network.assay.coordinator.app.store.JobVouchers;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Notes;
import network.assay.coordinator.app.store.Notes.Note;
import network.assay.coordinator.app.store.QueuePositions;
import network.assay.coordinator.app.store.QueuePositions.Place;
import network.assay.coordinator.app.store.Rentals;
import network.assay.coordinator.app.store.Results;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/** Builds the API's responses about jobs: their state, timeline and payments. */
public final class JobQueryService {
  private static final BigInteger HOUR_S = BigInteger.valueOf(3_600);

  private final Database database;
  private final Chain chain;

  public JobQueryService(Database database, Chain chain) {
    this.database = database;
    this.chain = chain;
  }

  /**
   * Finds an order by its hash or by the id of one of its attempts.
   *
   * @throws RefusedException with UNKNOWN_JOB if there is no such order
   */
  public Job find(String id) {
    Optional<Job> job =
        database.transaction(tx ->
            id.startsWith("0x")
                ? Jobs.find(tx, Bytes32.fromHex(id))
                : Jobs.findByJobId(tx, JobId.parse(id).value()));
    return job.orElseThrow(() ->
        RefusedException.notFound(
            "UNKNOWN_JOB", "This coordinator has no order or job with this id."));
  }

  Bytes32 orderHash(Submission s) {
    return s.order().digest(chain.deployment().markets().ofUnit(s.unit()));
  }

  /** Rejects the request with DELETED if the job's data has been deleted. */
  void requireKept(long jobId) {
    database
        .transaction(tx -> Deletions.ofJob(tx, jobId))
        .ifPresent(deletion -> {
          throw RefusedException.gone("DELETED", deletion.deletion().text());
        });
  }

  Live live(Job job) {
    Attempt attempt = database.transaction(tx -> Jobs.attempts(tx, job.orderHash())).getLast();
    State state = state(attempt, chain.nowS());
    boolean over =
        attempt.settled()
            || state == State.UNPLACED
            || (attempt.state() == JobState.REPORTED
                && database.transaction(tx -> Results.receipt(tx, attempt.jobId())).isPresent());
    return new Live(
        attempt.jobId(),
        new StateEvent(
            new JobId(attempt.jobId()),
            attempt.attempt(),
            state,
            verdict(attempt),
            attempt.deadlineS(),
            queue(attempt)),
        over);
  }

  /** A job's current state for its event stream, which ends once {@code over} is true. */
  record Live(long jobId, StateEvent state, boolean over) {}

  private @Nullable Place queue(Attempt attempt) {
    boolean waits =
        attempt.unplaced() == null
            && (attempt.state() == JobState.NONE || attempt.state() == JobState.FUNDED);
    return waits ? database.transaction(tx -> QueuePositions.place(tx, attempt.jobId())) : null;
  }

  /**
   * Maps an attempt to the state shown in the API. REPORTED becomes FINAL once the time for
   * disputing the verdict has passed.
   */
  private static State state(Attempt attempt, long nowS) {
    if (attempt.unplaced() != null) {
      return State.UNPLACED;
    }
    if (attempt.state() == JobState.NONE) {
      return State.SUBMITTED;
    }
    if (attempt.state() == JobState.REPORTED && nowS > attempt.deadlineS()) {
      return State.FINAL;
    }
    return State.valueOf(attempt.state().name());
  }

  JobSummary line(Job job) {
    Attempt attempt = database.transaction(tx -> Jobs.attempt(tx, job.jobId())).orElseThrow();
    long nowS = chain.nowS();
    Metered metered =
        job.isMetered()
            ? database.transaction(
                tx -> metered(tx, job, attempt, ChainEvents.of(tx, job.jobId()), nowS))
            : null;
    Purchase purchase = purchase(job, attempt, state(attempt, nowS), metered);
    return new JobSummary(
        job.orderHash(),
        new JobId(job.jobId()),
        job.order().consumer(),
        job.attempt(),
        job.createdAtMs(),
        state(attempt, nowS),
        verdict(attempt),
        attempt.paid(),
        purchase.kind(),
        purchase.kind() == PurchaseLabel.Kind.SERVICE ? purchase.name() : "",
        attempt.amount(),
        attempt.deadlineS(),
        metered,
        purchase);
  }

  /** Returns a consumer's newest unsettled orders, followed by its newest settled orders. */
  public List<JobSummary> newest(Address consumer, int maxOfEach) {
    Map<Bytes32, Job> jobs = new LinkedHashMap<>();
    for (boolean onlyOpen : List.of(true, false)) {
      var filter = new Jobs.Filter(Optional.of(consumer), onlyOpen, Optional.empty());
      database
          .transaction(tx -> Jobs.page(tx, filter, maxOfEach))
          .forEach(job -> jobs.putIfAbsent(job.orderHash(), job));
    }
    return jobs.values().stream().map(this::line).toList();
  }

  private Purchase purchase(Job job, Attempt attempt, State state, @Nullable Metered metered) {
    PurchaseLabel label = PurchaseLabel.of(job.orderHash(), job.spec());
    return new Purchase(
        label.name(),
        label.kind(),
        label.runs(),
        purchaseState(job, attempt, state, metered),
        metered == null ? attempt.amount() : metered.paidPerSecond().multiply(HOUR_S),
        metered != null,
        metered == null ? attempt.paid() : metered.spent());
  }

  /** Refines the on-chain state with local data: a stop request or a delivered result. */
  private PurchaseState purchaseState(
      Job job, Attempt attempt, State state, @Nullable Metered metered) {
    PurchaseState onChain = PurchaseState.of(state.name(), verdict(attempt), attempt.paid());
    return switch (onChain) {
      case STARTING ->
          database.transaction(tx -> Jobs.isStopped(tx, job.orderHash()))
              ? PurchaseState.CLOSING
              : onChain;
      case RUNNING -> metered == null || metered.billing() ? onChain : afterBilling(job, attempt);
      case REFUNDED, UNPLACED ->
          job.isMeteredWith(ContainerFeature.RENTAL) ? PurchaseState.ENDED : onChain;
      case CHECKING, CLOSING, FINISHED, ENDED, DISPUTED -> onChain;
    };
  }

  private PurchaseState afterBilling(Job job, Attempt attempt) {
    return database.transaction(
            tx -> Results.has(tx, attempt.jobId()) && !Billing.isCapped(tx, job))
        ? PurchaseState.CHECKING
        : PurchaseState.CLOSING;
  }

  private static String verdict(Attempt attempt) {
    return attempt.verdictCode() == 0 ? "" : VerdictCode.of(attempt.verdictCode()).name();
  }

  public JobResponse full(Job job) {
    long nowS = chain.nowS();
    // Derive the state and the attempts from one query, so that they are consistent.
    List<Attempt> all = database.transaction(tx -> Jobs.attempts(tx, job.orderHash()));
    Attempt newest = all.getLast();
    List<AttemptResponse> attempts = all.stream().map(each -> attempt(job, each, nowS)).toList();
    return new JobResponse(
        job.orderHash(),
        new JobId(newest.jobId()),
        job.order().consumer(),
        newest.attempt(),
        job.createdAtMs(),
        state(newest, nowS),
        nowS,
        database.transaction(tx -> Jobs.isStopped(tx, job.orderHash())),
        database.transaction(tx -> Billing.isEndedByWallet(tx, job.orderHash())),
        job.order(),
        MaskedSpec.of(job.spec()),
        attempts,
        purchase(job, newest, state(newest, nowS), attempts.getLast().metered()));
  }

  private AttemptResponse attempt(Job job, Attempt attempt, long nowS) {
    long jobId = attempt.jobId();
    Place queue = queue(attempt);
    return database.transaction(tx -> {
      List<Dated> events = ChainEvents.of(tx, jobId);
      return new AttemptResponse(
          new JobId(jobId),
          attempt.attempt(),
          state(attempt, nowS),
          attempt.deadlineS(),
          Objects.toString(attempt.offerHash(), ""),
          Objects.toString(attempt.device(), ""),
          attempt.amount(),
          new BigInteger(Long.toUnsignedString(attempt.epoch())),
          verdict(attempt),
          attempt.paid(),
          attempt.refunded(),
          attempt.slashed(),
          attempt.stalled() && attempt.verdictCode() == 0 && !attempt.settled(),
          Objects.toString(attempt.reportTx(), ""),
          Objects.toString(attempt.unplaced(), ""),
          queue,
          JobIds.isMetered(jobId) ? metered(tx, job, attempt, events, nowS) : null,
          Results.has(tx, jobId),
          Results.receipt(tx, jobId).isPresent(),
          timeline(events, Notes.of(tx, jobId)));
    });
  }

  private static Metered metered(
      Transaction tx, Job job, Attempt attempt, List<Dated> events, long nowS) {
    long jobId = attempt.jobId();
    boolean billing = Billing.continues(tx, job, attempt);
    return Billing.isCapped(tx, job) || Rentals.find(tx, jobId).isPresent()
        ? MeteredView.ofVouchers(
            events, JobVouchers.amount(tx, jobId), Jobs.isInterruptible(tx, jobId), billing)
        : MeteredView.of(events, nowS, Billing.runMaxS(tx, job, jobId), billing);
  }

  /** Merges the chain's events and the unverified notes in order of time. */
  private static List<TimelineLine> timeline(List<Dated> events, List<Note> notes) {
    return Stream.concat(
            events.stream().map(JobQueryService::timelineLine),
            notes.stream().map(JobQueryService::timelineLine))
        .sorted(Comparator.comparingLong(TimelineLine::atMs))
        .toList();
  }

  private static TimelineLine timelineLine(Dated dated) {
    JobEvent event = dated.event();
    return new TimelineLine(
        dated.atS() * 1_000,
        "chain",
        event.name(),
        event.block(),
        event.txHash(),
        event.values(),
        null);
  }

  private static TimelineLine timelineLine(Note note) {
    return new TimelineLine(
        note.atMs(), note.source(), note.phase(), null, null, null, note.text());
  }

  String whyNoReceipt(long jobId) {
    Attempt attempt = database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow();
    return attempt.state() == JobState.REPORTED
        ? "reported; the evidence leaf is still to come from an oracle"
        : "there is a receipt once the committee reported; the job is "
            + state(attempt, chain.nowS());
  }

  /** Returns the progress metrics that a verified container program wrote to the job's log. */
  public List<Map<String, Double>> figures(long jobId) {
    return database.transaction(tx -> JobLogs.from(tx, jobId, 0, 2 * ProgramJob.UNITS_MAX)).stream()
        .map(line -> ProgramJob.figures(line.text()))
        .toList();
  }
}
