package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.consensus.ListHashes;
import network.assay.contracts.protocol.consensus.ListedEntry;
import network.assay.contracts.protocol.consensus.Observation;
import network.assay.contracts.protocol.consensus.ObservationCommit;
import network.assay.contracts.protocol.consensus.ObservationList;

/**
 * Tracks the oracles' observations (their individual verdicts) of all undecided jobs. This node
 * first sends a hash commitment to its observation, reveals the observation once 2f+1 members have
 * committed, and resends both until the job is decided. It requests a new observation if the
 * oracles cannot agree.
 */
public final class Observations {
  /** The most jobs that a node observes at once. At the limit, it refuses further jobs. */
  public static final int JOBS_MAX = 20_000;

  /**
   * How many resends a busy node may skip for a job that it cannot propose itself. The delay
   * doubles each time, so the job waits 1+2+4 = 7 times the initial delay.
   */
  private static final int SKIPPED_RESENDS_MAX = 2;

  private static final int GATHER_TIMES_MAX = 8;

  private final CommitteeView view;
  private final Signatures signatures;
  private final Timings timings;
  private final LongPredicate closed;
  private final ListHashes hashes = new ListHashes();
  private final JobTable jobs;
  private final Outbox<ObservationCommit> commits;
  private final Outbox<Observation> reveals;
  private long decisions;
  private boolean newlySupported;
  private List<Effect> out = new ArrayList<>();

  /**
   * Creates an empty set of observations.
   *
   * @param closed tests whether a job has its final verdict and needs no more observations
   */
  public Observations(
      CommitteeView view, Signatures signatures, Timings timings, LongPredicate closed) {
    this.view = view;
    this.signatures = signatures;
    this.timings = timings;
    this.closed = closed;
    this.jobs = new JobTable(view, hashes);
    this.commits = new Outbox<>(view, signatures);
    this.reveals = new Outbox<>(view, signatures);
  }

  /** Returns the attempt number that {@link #observe} expects for this job. */
  public long attempt(long jobId) {
    return jobs.find(jobId).map(JobObservations::attempt).orElse(1L);
  }

  /** Restores one of this node's persisted observations. */
  public void restore(Durable.Observed observed) {
    if (!closed.test(observed.jobId())) {
      jobs.openOwn(observed.jobId())
          .ifPresent(job -> {
            if (observed.attempt() > job.attempt()) {
              job.moveTo(observed.attempt());
            }
            job.own(observed);
          });
    }
  }

  /** Resends this node's commitments after {@link #restore}. */
  public List<Effect> resume() {
    for (JobObservations job : jobs.all()) {
      job.own().ifPresent(own -> commit(job, own));
    }
    return drain();
  }

  /**
   * Records this node's verdict on a job and queues a salted commitment to it for broadcast.
   *
   * @param salt 32 fresh random bytes, secret until revealed
   */
  public List<Effect> observe(
      long jobId, long attempt, PackedVerdict verdict, Bytes32 leafHash, Bytes32 salt) {
    Optional<JobObservations> found =
        closed.test(jobId) || verdict.jobId() != jobId ? Optional.empty() : jobs.openOwn(jobId);
    if (found.isEmpty() || found.get().own().isPresent() || attempt != found.get().attempt()) {
      String job = JobIds.text(jobId) + " attempt " + attempt;
      refuse(view.self(), "job " + job + " is not to be observed now");
      return drain();
    }
    JobObservations job = found.get();
    Durable.Observed observed =
        new Durable.Observed(view.epoch(), jobId, attempt, verdict, leafHash, salt);
    job.own(observed);
    newlySupported |= job.supported().isPresent(); // This node can now propose the job too.
    out.add(new Effect.Persist(observed));
    commit(job, observed);
    changeAttemptIfNeeded(job);
    return drain();
  }

  private void commit(JobObservations job, Durable.Observed own) {
    Bytes32 commitment =
        hashes.commitment(own.salt(), view.selfKey(), own.verdict().hash(), own.leafHash());
    commits.add(new ObservationCommit(own.jobId(), own.attempt(), commitment));
    job.decisionsSeen = decisions;
    resendLater(job);
    setAttemptTimer(job);
  }

  /** Handles hash commitments to observations, whether sent by their signer or relayed. */
  public List<Effect> onCommitments(int from, PeerMessage.Commitments message) {
    for (Listed<ObservationCommit> commit : admitted(from, message.commits())) {
      JobObservations job = jobs.openFor(from, commit.entry().jobId());
      int member = signatures.signer(commit).orElseThrow();
      long attempt = commit.entry().attempt();
      if (job.inWindow(attempt)) {
        reportIfEquivocation(job.round(attempt).addCommit(member, commit));
      }
      if (attempt > job.attempt()) {
        job.sawAttempt(member, attempt);
        changeAttemptIfNeeded(job);
      }
      advance(job, attempt);
    }
    return drain();
  }

  /** Handles revealed observations, whether sent by their signer or relayed. */
  public List<Effect> onReveals(int from, PeerMessage.Reveals message) {
    for (Listed<Observation> reveal : admitted(from, message.observations())) {
      JobObservations job = jobs.openFor(from, reveal.entry().jobId());
      long attempt = reveal.entry().attempt();
      if (job.inWindow(attempt)) {
        int member = signatures.signer(reveal).orElseThrow();
        reportIfEquivocation(job.round(attempt).addReveal(member, reveal));
        advance(job, attempt);
      }
    }
    return drain();
  }

  /** Returns the entries that a member of this epoch signed for a job without a final verdict. */
  private <E extends ListedEntry> List<Listed<E>> admitted(int from, List<Listed<E>> entries) {
    Set<Signed<ObservationList>> rejectedLists = new HashSet<>();
    List<Listed<E>> admitted = new ArrayList<>(entries.size());
    for (Listed<E> entry : entries) {
      if (entry.epoch() != view.epoch() || isClosed(entry.entry().jobId())) {
        continue;
      }
      if (signatures.signer(entry).isPresent()) {
        admitted.add(entry);
      } else if (rejectedLists.add(entry.list())) {
        refuse(from, "observations signed by no member");
      }
    }
    return admitted;
  }

  /**
   * Whether a job has its final verdict. A job in the table cannot have one, because a final
   * verdict removes the job from the table.
   */
  private boolean isClosed(long jobId) {
    return jobs.find(jobId).isEmpty() && closed.test(jobId);
  }

  /**
   * Moves the job to a later attempt (a new try to agree on its verdict) if needed. If f+1 members
   * are in a later attempt, this node follows at once, because one of them is honest. Otherwise it
   * advances by one attempt after a timeout, provided that it has revealed its observation or some
   * member is ahead. One member may be faulty, so it cannot force a larger jump.
   *
   * <p>A node that already has a quorum of observations keeps them, but still follows f+1 members.
   * A faulty member of that quorum may have sent them a different commitment, so they could need
   * this node to reach 2f+1.
   */
  private void changeAttemptIfNeeded(JobObservations job) {
    long reached = job.reachedBy(view.weakQuorum());
    if (reached > job.attempt()) {
      startAttempt(job, reached);
    } else if (job.supported().isEmpty()
        && job.attemptTimedOut
        && (job.revealed() || job.reachedBy(1) > job.attempt())) {
      startAttempt(job, job.attempt() + 1);
    }
  }

  /**
   * Advances a job after a message about the given attempt. Reveals this node's observation if
   * allowed. Then records that a quorum agrees, or starts the next attempt if no quorum can agree.
   */
  private void advance(JobObservations job, long attempt) {
    if (!job.revealed() && job.round().mayReveal() && job.own().isPresent()) {
      job.setRevealed();
      job.attemptTimedOut = false;
      setAttemptTimer(job);
      reveals.add(revealOf(job.own().get()));
    }
    if (job.supported().isEmpty()) {
      job.seekSupport(attempt);
      if (job.supported().isPresent()) {
        announce(job, job.supported().get());
      } else if (job.revealed() && job.round().hopeless()) {
        startAttempt(job, job.attempt() + 1);
      }
    }
  }

  private static Observation revealOf(Durable.Observed own) {
    return new Observation(
        own.jobId(), own.attempt(), own.verdict().hash(), own.leafHash(), own.salt());
  }

  private void setAttemptTimer(JobObservations job) {
    timer(new TimerId.Attempt(job.jobId, job.attempt()), timings.attemptMs());
  }

  private void announce(JobObservations job, JobObservations.Supported supported) {
    newlySupported = true;
    job.decisionsSeen = decisions;
    supported
        .own()
        .ifPresent(
            own -> out.add(new Effect.Agreed(job.jobId, supported.attempt(), own.verdict())));
    resendLater(job);
  }

  private void startAttempt(JobObservations job, long next) {
    if (job.allowed(next)) {
      job.moveTo(next);
      out.add(new Effect.ObserveAgain(job.jobId, next));
    }
  }

  public List<Effect> onAttemptTimer(long jobId, long attempt) {
    jobs.find(jobId)
        .filter(job -> job.attempt() == attempt)
        .ifPresent(job -> {
          job.attemptTimedOut = true;
          changeAttemptIfNeeded(job);
        });
    return drain();
  }

  /** Resends the messages of an undecided job, which peers may have missed. */
  public List<Effect> onResendTimer(long jobId) {
    jobs.find(jobId)
        .ifPresent(job -> {
          job.resends++;
          resend(job);
          resendLater(job);
        });
    return drain();
  }

  private void resend(JobObservations job) {
    Optional<JobObservations.Supported> supported = job.supported();
    if (shouldSkipResend(job, supported)) {
      return;
    }
    ObservationRound round =
        job.round(supported.map(agreed -> agreed.attempt()).orElse(job.attempt()));
    repeat(round, view.self());
    repeat(job.round(), view.self());
    if (supported.isPresent() && shouldRelay(job)) {
      for (Listed<Observation> observation : supported.get().agreement().observations()) {
        repeat(round, signatures.signer(observation).orElseThrow());
      }
    }
  }

  /**
   * Whether this resend also relays other members' observations. Each member relays in one of every
   * f+1 resends, so about three members relay at a time. If every member always relayed, the
   * duplicates would overload a committee that is already behind.
   */
  private boolean shouldRelay(JobObservations job) {
    return Math.floorMod(job.jobId + job.resends + view.self(), view.weakQuorum()) == 0;
  }

  /**
   * Whether to skip a job's resend to reduce load while the committee is deciding other jobs. If
   * this node can propose the job, resends are skipped for as long as decisions continue, because
   * this node will propose the job in its turn as leader. Otherwise at most {@link
   * #SKIPPED_RESENDS_MAX} are skipped, because a peer may have missed the messages.
   */
  private boolean shouldSkipResend(
      JobObservations job, Optional<JobObservations.Supported> supported) {
    boolean busy = job.decisionsSeen != decisions;
    job.decisionsSeen = decisions;
    boolean canPropose = supported.filter(agreed -> agreed.own().isPresent()).isPresent();
    return busy && (canPropose || job.resendsDueWhileBusy++ < SKIPPED_RESENDS_MAX);
  }

  private void repeat(ObservationRound round, int member) {
    round.commit(member).ifPresent(commits::repeat);
    round.reveal(member).ifPresent(reveals::repeat);
  }

  /**
   * Schedules the job's next resend. The delay doubles whenever this node's backlog, counted in
   * full batches, doubles. It also grows with the committee size. A job with a quorum gets a longer
   * delay, because it only waits for a decision and many oracles would resend it.
   */
  private void resendLater(JobObservations job) {
    int backlogBatches = jobs.own() / PackedVerdict.COUNT_MAX;
    int extraDoublings =
        Integer.SIZE
            - Integer.numberOfLeadingZeros(backlogBatches)
            + (job.supported().isPresent() ? 2 + view.n() / 14 : view.n() / 10);
    timer(new TimerId.Resend(job.jobId), timings.resend(job.resends + extraDoublings));
  }

  public List<Effect> onCommitmentsTimer() {
    endBatchingDelay(commits, new TimerId.Commitments());
    return drain();
  }

  public List<Effect> onRevealsTimer() {
    endBatchingDelay(reveals, new TimerId.Reveals());
    return drain();
  }

  /**
   * Ends the batching delay. Restarts the delay instead if this node has nothing to send but
   * observes more than one batch of jobs. Work arrives in bursts, and the first job of each burst
   * would otherwise be sent in a list of its own.
   */
  private void endBatchingDelay(Outbox<?> outbox, TimerId timer) {
    outbox.resume();
    if (!outbox.isDue() && jobs.own() > PackedVerdict.COUNT_MAX) {
      outbox.pause();
      timer(timer, gatherMs());
    }
  }

  /** Broadcasts the due commitments. This node's own commitments count only once they are sent. */
  private void broadcastCommitments() {
    boolean sent = false;
    while (commits.isDue()) {
      List<Listed<ObservationCommit>> own = commits.takeSigned();
      out.add(
          new Effect.Broadcast(new PeerMessage.Commitments(joined(own, commits.takeRepeated()))));
      for (Listed<ObservationCommit> commit : own) {
        trackedJobOf(commit)
            .ifPresent(job -> {
              reportIfEquivocation(
                  job.round(commit.entry().attempt()).addCommit(view.self(), commit));
              advance(job, commit.entry().attempt());
            });
      }
      sent = true;
    }
    if (sent) {
      commits.pause();
      timer(new TimerId.Commitments(), gatherMs());
    }
  }

  private void broadcastReveals() {
    boolean sent = false;
    while (reveals.isDue()) {
      List<Listed<Observation>> own = reveals.takeSigned();
      out.add(new Effect.Broadcast(new PeerMessage.Reveals(joined(own, reveals.takeRepeated()))));
      for (Listed<Observation> reveal : own) {
        trackedJobOf(reveal)
            .ifPresent(job -> {
              reportIfEquivocation(
                  job.round(reveal.entry().attempt()).addReveal(view.self(), reveal));
              advance(job, reveal.entry().attempt());
            });
      }
      sent = true;
    }
    if (sent) {
      reveals.pause();
      timer(new TimerId.Reveals(), gatherMs());
    }
  }

  /**
   * Returns how long to collect entries before the next broadcast. The delay grows with the
   * backlog, because those jobs wait anyway and larger batches are cheaper. It also grows with the
   * committee: with 31 members, one broadcast from each makes 930 messages. The backlog excludes
   * jobs that only peers have mentioned, because a faulty peer could invent them.
   */
  private long gatherMs() {
    int times = Math.clamp(jobs.own() / PackedVerdict.COUNT_MAX, 1, GATHER_TIMES_MAX);
    return timings.gatherMs() * Math.max(times, view.n() / 7);
  }

  private Optional<JobObservations> trackedJobOf(Listed<?> own) {
    return jobs.find(own.entry().jobId()).filter(job -> job.inWindow(own.entry().attempt()));
  }

  private static <T> List<T> joined(List<T> first, List<T> second) {
    List<T> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }

  /** Whether a job has become ready to decide since the last call. Clears the flag. */
  boolean takeNewlySupported() {
    boolean taken = newlySupported;
    newlySupported = false;
    return taken;
  }

  /** Returns the jobs on which 2f+1 members agree, oldest first. */
  public Stream<JobObservations.Supported> supported() {
    return jobs.all().stream()
        .map(JobObservations::supported)
        .filter(Optional::isPresent)
        .map(Optional::get);
  }

  /**
   * Handles a decided verdict. An interim CHECKPOINT verdict starts a new attempt for the job.
   * After any other verdict, the job is no longer tracked.
   */
  public void decided(long jobId, VerdictCode code) {
    decisions++;
    if (code == VerdictCode.CHECKPOINT) {
      jobs.find(jobId).ifPresent(JobObservations::checkpointed);
    } else {
      forget(jobId);
    }
  }

  public void forget(long jobId) {
    jobs.forget(jobId);
  }

  int size() {
    return jobs.all().size();
  }

  private void reportIfEquivocation(ObservationRound.Added added) {
    if (added instanceof ObservationRound.Added.Contradiction(Effect.Evidence evidence)) {
      out.add(new Effect.Equivocated(evidence));
    }
  }

  private void refuse(int from, String reason) {
    out.add(new Effect.Refused(from, reason));
  }

  private void timer(TimerId id, long delayMs) {
    out.add(new Effect.SetTimer(id, delayMs));
  }

  private List<Effect> drain() {
    broadcastCommitments();
    broadcastReveals();
    List<Effect> effects = out;
    out = new ArrayList<>();
    return effects;
  }
}
