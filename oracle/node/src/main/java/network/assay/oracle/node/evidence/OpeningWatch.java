package network.assay.oracle.node.evidence;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Replicas;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.loop.Turn;
import network.assay.oracle.node.store.CaseStore.Phase;
import network.assay.oracle.verify.opening.CaseRule;
import network.assay.oracle.verify.opening.OpeningClock;
import network.assay.oracle.verify.opening.OpeningWindow;
import network.assay.oracle.verify.opening.Progress;

/**
 * Follows each case from this oracle's reveal to its verification. It counts the opening windows,
 * and starts a verification when {@link CaseRule} may come to a verdict. Runs on the event loop.
 */
public final class OpeningWatch {
  private final EventLoop loop;
  private final Cases cases;
  private final Verifications verifications;
  private final Rounds rounds;
  private final Chain chain;
  private final Executor background;
  private final OpeningWindow window;
  private final Address self;
  private final OpeningClock clock = new OpeningClock();
  private BlockPace pace = BlockPace.UNKNOWN;

  public OpeningWatch(
      EventLoop loop,
      Cases cases,
      Verifications verifications,
      Rounds rounds,
      Chain chain,
      Executor background,
      OpeningWindow window,
      Address self) {
    this.self = self;
    this.loop = loop;
    this.cases = cases;
    this.verifications = verifications;
    this.rounds = rounds;
    this.chain = chain;
    this.background = background;
    this.window = window;
    verifications.onRetry(this::retry);
  }

  /** Starts to follow a case, after this oracle's reveal or after a restart. */
  void start(Turn turn, OpenCase open) {
    long jobId = open.facts.jobId();
    open.samples = Samples.load(turn.tx(), open.facts, chain.domains().ofMarket());
    open.revealedAtMs = turn.nowMs();
    if (open.phase == Phase.OPENED) {
      open.phase = Phase.DRAWN;
    }
    if (open.facts.coverage().needsAcceptance()) {
      follow(turn, jobId);
    }
    loop.after(
        CaseRule.REVEAL_WAIT_MS,
        later -> {
          follow(later, jobId);
          cases.find(jobId).ifPresent(waiting -> review(later, waiting));
        });
  }

  /** Counts the time since the last head against every unopened sample. */
  public void onHead(Turn turn, Chain.Head head) {
    pace = pace.observe(head.block(), head.timestampS());
    if (!cases.all().isEmpty()) {
      chain.pollSoon();
    }
    long seconds = clock.advance(head.block(), head.timestampS(), turn.nowMs());
    for (OpenCase open : List.copyOf(cases.all())) {
      if (seconds > 0 && isWindowRunning(open)) {
        open.samples.count(turn.tx(), seconds);
      }
      review(turn, open);
    }
  }

  /** An oracle that knows fewer than 2f+1 reveals may itself be cut off, so it counts no time. */
  private boolean isWindowRunning(OpenCase open) {
    return open.isUndecided()
        && !open.facts.coverage().needsAcceptance()
        && open.samples.hasUnopened()
        && open.samples.revealed() >= chain.committee(open.facts.epoch()).quorum();
  }

  /** Reviews a case that has a new reveal or opening, and the other replicas of its work. */
  void changed(Turn turn, OpenCase open) {
    round(open).forEach(each -> review(turn, each));
  }

  private List<OpenCase> round(OpenCase open) {
    return rounds.jobs(open.facts).stream().flatMap(job -> cases.find(job).stream()).toList();
  }

  /** Reviews a case again, because its verification failed, or the committee disagreed. */
  private void retry(Turn turn, OpenCase open) {
    if (open.isUndecided()) {
      open.phase = Phase.DRAWN;
      review(turn, open);
    }
  }

  private void review(Turn turn, OpenCase open) {
    if (open.phase != Phase.DRAWN || open.judging || waitsForReplica(open)) {
      return;
    }
    Samples.Deadline due = due(open);
    Progress progress =
        new Progress(
            chain.committee(open.facts.epoch()),
            open.facts.coverage(),
            open.samples.revealed(),
            open.samples.unopened(due),
            turn.nowMs() - open.revealedAtMs);
    Optional<String> waitingFor = progress.waitingFor();
    if (waitingFor.isEmpty() || isWorthAnEarlyCheck(open, progress)) {
      open.checked =
          new OpenCase.EarlyCheck(
              progress.overdue(), open.samples.openings(), progress.sinceRevealMs());
      verifications.judge(turn, open, progress, open.samples.draws(due));
    } else if (progress.sinceRevealMs() >= CaseRule.REVEAL_WAIT_MS
        && !waitingFor.get().equals(open.note)) {
      open.note = waitingFor.get();
      cases.save(turn, open);
    }
  }

  /**
   * An incomplete case can already be FRAUD. The time between checks of new openings doubles, so a
   * provider that sends them one by one causes few re-runs.
   */
  private static boolean isWorthAnEarlyCheck(OpenCase open, Progress progress) {
    OpenCase.EarlyCheck last = open.checked;
    return progress.overdue() > last.overdue()
        || (open.samples.openings() > last.openings()
            && progress.sinceRevealMs() >= 2 * Math.max(last.atMs(), CaseRule.REVEAL_WAIT_MS));
  }

  private Samples.Deadline due(OpenCase open) {
    long leftS = OpeningWindow.secondsLeft(open.deadlineS, cases.chainTimeS(), pace);
    return open.facts.coverage().needsAcceptance()
        ? (_, _) -> OpeningWindow.acceptanceDue(leftS)
        : (member, waitedS) ->
            member.equals(self) ? window.due(waitedS, leftS) : window.peerDue(waitedS, leftS);
  }

  /**
   * Replicas are compared with each other, so an opened one waits for the others. A silent provider
   * must not cost the rest their pay: the wait ends before the deadline, and after the minimum
   * window if the rest can form a majority.
   */
  private boolean waitsForReplica(OpenCase open) {
    Optional<Replicas> replicas = open.facts.coverage().spec().replicas();
    if (replicas.isEmpty()
        || open.samples.hasUnopened()
        || OpeningWindow.secondsLeft(open.deadlineS, cases.chainTimeS(), pace) <= 0) {
      return false;
    }
    List<OpenCase> silent =
        round(open).stream()
            .filter(seat -> seat.isUndecided() && seat.samples.hasUnopened())
            .toList();
    return replicas.get().count() - silent.size() < replicas.get().majority()
        || silent.stream().anyMatch(seat -> seat.samples.waitedS() < window.minimumS());
  }

  /** Reads the job from the chain: its deadline may have moved, or it may need no verdict. */
  public void follow(Turn turn, long jobId) {
    if (cases.find(jobId).filter(open -> open.phase.compareTo(Phase.DECIDED) < 0).isPresent()) {
      turn.afterCommit(() -> background.execute(() -> read(jobId)));
    }
  }

  private void read(long jobId) {
    try {
      Optional<JobOnChain> job = chain.job(jobId);
      var _ = loop.offer(turn -> cases.find(jobId).ifPresent(open -> update(turn, open, job)));
    } catch (ChainException e) {
      // The next sweep reads it again.
    }
  }

  private void update(Turn turn, OpenCase open, Optional<JobOnChain> job) {
    if (job.filter(known -> known.job().state() == JobState.REPORTED).isPresent()) {
      return;
    }
    if (job.filter(known -> needsVerdict(open, known)).isEmpty()) {
      cases.drop(turn, open.facts.jobId(), job);
      return;
    }
    open.deadlineS = job.get().deadlineS();
    review(turn, open);
  }

  /** After a failure, an expiry or the deadline, a case stays open while it can become FRAUD. */
  private boolean needsVerdict(OpenCase open, JobOnChain job) {
    boolean mayBeFraud =
        !open.facts.coverage().needsAcceptance()
            && (open.phase != Phase.OBSERVED || open.foundFraud() || open.samples.hasUnopened());
    long nowS = cases.chainTimeS();
    return job.reportable(nowS) || (mayBeFraud && job.liable(nowS));
  }
}
