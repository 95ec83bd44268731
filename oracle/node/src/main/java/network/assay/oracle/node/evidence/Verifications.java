package network.assay.oracle.node.evidence;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.support.PrintableText;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.PeerMessage;
import network.assay.contracts.wire.TelemetryConflict;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.loop.Turn;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.store.CaseStore.Phase;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.node.store.EvidenceStore.StoredStruct;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.EvidenceCase;
import network.assay.oracle.verify.opening.CaseRule;
import network.assay.oracle.verify.opening.Progress;
import network.assay.oracle.verify.opening.Ruling;
import network.assay.oracle.verify.work.RevealedDraw;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Judge} in a bounded thread pool and submits its verdicts to consensus. This class
 * only schedules verifications and their retries, and does not evaluate evidence.
 */
public final class Verifications implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Verifications.class);

  /** The limit on attempts at a verification that fails because of a fault in this node. */
  private static final int FAILURES_MAX = 5;

  /** After this many attempts without consensus, the node gives up and lets the job time out. */
  private static final int ATTEMPTS_MAX = 16;

  private static final int LINE_CHARS_MAX = 500;

  private static final long RETRY_MS = 1_000;

  /** The time that oracles get to exchange their evidence before a job is verified again. */
  private static final long EXCHANGE_MS = 300;

  /** The limit on the retry delay, which doubles with each attempt once this node finds FRAUD. */
  private static final long FRAUD_ATTEMPT_MS_MAX = 300_000;

  private final EventLoop loop;
  private final Cases cases;
  private final CaseFiles files;
  private final Rounds rounds;
  private final Chain chain;
  private final Judge judge;
  private final PeerOut peers;
  private final Observing observing;
  private final Metrics metrics;
  private final ExecutorService pool;

  /** Executes re-runs of container programs. They mostly wait, so they bypass the bounded pool. */
  private final ExecutorService programs = Executors.newVirtualThreadPerTaskExecutor();

  private Judge withPeers;
  private BiConsumer<Turn, OpenCase> retry = (_, _) -> {};

  public Verifications(
      EventLoop loop,
      Cases cases,
      Transactions store,
      Chain chain,
      Rounds rounds,
      Judge judge,
      PeerOut peers,
      Observing observing,
      int threads,
      Metrics metrics) {
    this.loop = loop;
    this.cases = cases;
    this.files = new CaseFiles(store, chain.domains());
    this.chain = chain;
    this.rounds = rounds;
    this.judge = judge;
    this.withPeers = judge;
    this.peers = peers;
    this.observing = observing;
    this.metrics = metrics;
    // The queue needs no limit: Cases limits the jobs, and each job has at most one entry.
    this.pool =
        Executors.newFixedThreadPool(
            threads, Thread.ofPlatform().name("assay-verify-", 0).daemon(true).factory());
  }

  /** Sets the listener that decides whether a job is ready to be verified again. */
  void onRetry(BiConsumer<Turn, OpenCase> listener) {
    retry = listener;
  }

  /**
   * Sets the verifier that divides a program's re-runs among the oracles. It is used only for the
   * first attempt: after a disagreement, this node re-runs every sample itself.
   */
  public void shareReruns(Judge shared) {
    withPeers = shared;
  }

  private void retryAfter(long delayMs, long jobId) {
    loop.after(delayMs, turn -> cases.find(jobId).ifPresent(open -> retry.accept(turn, open)));
  }

  /** Starts to verify a job with these samples. Samples revealed later do not delay it. */
  void judge(Turn turn, OpenCase open, Progress progress, List<RevealedDraw> draws) {
    open.judging = true;
    open.phase = Phase.OPENED;
    open.note = "verifying";
    cases.save(turn, open);
    CaseFacts facts = open.facts;
    Judge chosen =
        facts.coverage().spec().isReplayed() && open.attempt == 1
            ? evidence -> shareIfOpened(evidence, facts)
            : judge;
    turn.afterCommit(() -> submit(facts, () -> run(facts, progress, draws, chosen)));
  }

  /**
   * Shares the re-runs with the peers if the device has delivered every sample, and otherwise
   * verifies alone. The choice is made here because a sample can arrive after scheduling.
   */
  private Assessment shareIfOpened(EvidenceCase evidence, CaseFacts facts) {
    boolean isOpened = CaseRule.unopened(evidence, facts.coverage()).isEmpty();
    return (isOpened ? withPeers : judge).assess(evidence);
  }

  /** Resends a job's evidence and schedules a new verification, after the oracles disagreed. */
  public void judgeAgain(Turn turn, long jobId, int attempt) {
    Optional<OpenCase> found = cases.find(jobId);
    if (found.isEmpty() || attempt <= found.get().attempt) {
      return;
    }
    OpenCase open = found.get();
    open.attempt = attempt;
    if (attempt > ATTEMPTS_MAX) {
      open.note = "no agreement in " + ATTEMPTS_MAX + " attempts; its deadline on chain decides";
      cases.save(turn, open);
      return;
    }
    metrics.count("observation_attempts_failed");
    shareEvidence(turn, open.facts);
    if (open.phase != Phase.OBSERVED) {
      return; // The first verification is still pending, and will count for this attempt.
    }
    open.note = "the oracles disagree; attempt " + attempt;
    cases.save(turn, open);
    open.checked = OpenCase.EarlyCheck.NONE;
    retryAfter(attemptDelayMs(open), jobId);
  }

  /**
   * Returns the delay before the next attempt. If this node found FRAUD, the delay doubles each
   * time. An oracle that was down waits longer than the others for the device's samples, and faulty
   * oracles must not be able to use up the attempts during that wait.
   */
  private static long attemptDelayMs(OpenCase open) {
    return open.foundFraud()
        ? Math.min(EXCHANGE_MS << Math.max(0, open.attempt - 2), FRAUD_ATTEMPT_MS_MAX)
        : EXCHANGE_MS;
  }

  private void shareEvidence(Turn turn, CaseFacts facts) {
    List<PeerMessage> messages = new ArrayList<>();
    rounds.jobs(facts).forEach(job -> messages.addAll(evidenceMessages(turn, job)));
    turn.afterCommit(() -> messages.forEach(message -> peers.broadcast(facts.epoch(), message)));
  }

  /** Returns the job's stored seeds, sampled values and telemetry conflict as peer messages. */
  List<PeerMessage> evidenceMessages(Turn turn, long jobId) {
    List<PeerMessage> messages = new ArrayList<>();
    for (StoredStruct reveal : EvidenceStore.reveals(turn.tx(), jobId)) {
      messages.add(PeerMessage.newBuilder().setDrawReveal(Wire.struct(reveal)).build());
    }
    try {
      for (byte[] opening : EvidenceStore.openings(turn.tx(), jobId)) {
        messages.add(
            PeerMessage.newBuilder().setOpening(OpeningMessage.parseFrom(opening)).build());
      }
      Optional<byte[]> conflict = EvidenceStore.conflict(turn.tx(), jobId);
      if (conflict.isPresent()) {
        messages.add(
            PeerMessage.newBuilder()
                .setTelemetryConflict(TelemetryConflict.parseFrom(conflict.get()))
                .build());
      }
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(
          "stored evidence of job " + JobIds.text(jobId) + " cannot be read", e);
    }
    return messages;
  }

  private void submit(CaseFacts facts, Runnable verification) {
    try {
      (facts.coverage().spec().isReplayed() ? programs : pool).execute(verification);
    } catch (RejectedExecutionException e) {
      LOG.debug("stopping: job {} is verified after the restart", JobIds.text(facts.jobId()));
    }
  }

  private void run(CaseFacts facts, Progress progress, List<RevealedDraw> draws, Judge chosen) {
    try {
      Optional<JobOnChain> job = chain.job(facts.jobId());
      if (job.isEmpty() || !job.get().liable(chain.head().timestampS())) {
        back(turn -> cases.drop(turn, facts.jobId(), job));
        return;
      }
      EvidenceCase evidence =
          files.collect(facts, job.get(), progress.committee(), draws, rounds.collect(facts));
      switch (CaseRule.decide(evidence, progress.sinceRevealMs(), whole -> assess(whole, chosen))) {
        case Ruling.Waiting waiting -> back(turn -> waiting(turn, facts, waiting));
        case Ruling.Decided(Assessment.Judged judged) ->
            back(turn -> judged(turn, job.get(), progress, judged));
        case Ruling.Decided(Assessment.Unusable unusable) ->
            back(turn ->
                cases.drop(
                    turn, facts.jobId(), "its bundle is not validly signed: " + lines(unusable)));
      }
    } catch (ChainException e) {
      back(turn -> failed(turn, facts, "the chain could not be read: " + e.getMessage(), false));
    } catch (RuntimeException e) {
      LOG.error("verification of job {} failed", JobIds.text(facts.jobId()), e);
      back(turn ->
          failed(turn, facts, "verification failed on this oracle: " + e.getMessage(), true));
    }
  }

  private Assessment assess(EvidenceCase evidence, Judge chosen) {
    long beganNanos = System.nanoTime();
    Assessment assessment = chosen.assess(evidence);
    metrics.took("verify_seconds", System.nanoTime() - beganNanos);
    return assessment;
  }

  private void waiting(Turn turn, CaseFacts facts, Ruling.Waiting waiting) {
    cases
        .find(facts.jobId())
        .ifPresent(open -> {
          open.judging = false;
          if (open.isUndecided()) {
            open.note = waiting.reason();
            cases.save(turn, open);
            retryAfter(EXCHANGE_MS, facts.jobId());
          }
        });
  }

  private void back(Consumer<Turn> event) {
    while (!loop.offer(event)) {
      if (loop.haltedBy() != null || pool.isShutdown()) {
        return;
      }
      pause();
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(20);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void judged(Turn turn, JobOnChain job, Progress progress, Assessment.Judged judgement) {
    long jobId = job.job().jobId();
    Optional<OpenCase> found = cases.find(jobId);
    if (found.isEmpty() || found.get().phase.compareTo(Phase.DECIDED) >= 0) {
      found.ifPresent(late -> late.judging = false);
      cases.judgedLate(turn, jobId, judgement, findingLines(judgement));
      return;
    }
    OpenCase open = found.get();
    if (open.verdict == null && progress.overdue() > 0) {
      metrics.count(
          progress.coverage().needsAcceptance() ? "acceptance_missing" : "opening_withheld");
    }
    open.judging = false;
    open.judgeFailures = 0;
    open.phase = Phase.OBSERVED;
    open.note = "observed; waiting for the committee";
    open.verdict = judgement.verdict();
    open.leaf = judgement.leaf().data();
    open.findings = findingLines(judgement);
    if (!open.foundFraud() && !job.reportable(cases.chainTimeS())) {
      cases.drop(turn, jobId, Optional.of(job));
      return;
    }
    cases.save(turn, open);
    metrics.count("verdict_" + judgement.verdict().code().name().toLowerCase(Locale.ROOT));
    observing.observe(turn, job.job().epoch(), judgement.verdict(), judgement.leaf().hash());
  }

  private static List<String> findingLines(Assessment assessment) {
    return assessment.findings().stream()
        .map(checked -> checked.check() + ": " + checked.finding().describe())
        .map(Verifications::line)
        .toList();
  }

  private static String lines(Assessment assessment) {
    return line(String.join("; ", findingLines(assessment)));
  }

  /** Reduces text that a provider may control to one printable line of bounded length. */
  private static String line(String text) {
    String flat = PrintableText.of(text, " ");
    return flat.length() <= LINE_CHARS_MAX ? flat : flat.substring(0, LINE_CHARS_MAX) + "…";
  }

  private void failed(Turn turn, CaseFacts facts, String why, boolean ownFault) {
    cases
        .find(facts.jobId())
        .ifPresent(open -> {
          open.judging = false;
          open.note = why;
          open.judgeFailures += ownFault ? 1 : 0;
          cases.save(turn, open);
          if (open.judgeFailures >= FAILURES_MAX) {
            metrics.count("duty_missed");
            cases.duties().gaveUp(facts.jobId(), cases.chainTimeS());
            return;
          }
          open.checked = OpenCase.EarlyCheck.NONE;
          retryAfter(RETRY_MS << open.judgeFailures, facts.jobId());
        });
  }

  @Override
  public void close() {
    pool.shutdownNow();
    programs.shutdownNow();
  }
}
