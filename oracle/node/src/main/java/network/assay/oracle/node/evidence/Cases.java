package network.assay.oracle.node.evidence;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.loop.Turn;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.store.CaseStore;
import network.assay.oracle.node.store.CaseStore.CaseRow;
import network.assay.oracle.node.store.CaseStore.Phase;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.node.trace.JobSpans;
import network.assay.oracle.report.Observations;
import network.assay.oracle.verify.Assessment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the jobs that this node has not finished. Use it only on the event loop, except where a
 * method is thread-safe.
 */
public final class Cases {
  private static final Logger LOG = LoggerFactory.getLogger(Cases.class);

  /** The limit on unfinished jobs. Each job exists on chain, so reaching it means real overload. */
  private static final int OPEN_MAX = Observations.JOBS_MAX;

  /** Called when a job is dropped because it no longer needs a verdict. */
  @FunctionalInterface
  public interface Dropped {
    void dropped(Turn turn, long epoch, long jobId);
  }

  private final Map<Long, OpenCase> open = new HashMap<>();
  private final Map<Long, CaseFacts> facts = new ConcurrentHashMap<>();
  private final Set<Long> certified = ConcurrentHashMap.newKeySet();
  private final LongSupplier chainTimeS;
  private final Metrics metrics;
  private final Duties duties = new Duties();
  private volatile boolean draining;
  private volatile JobSpans spans = JobSpans.NONE;
  private Dropped listener = (_, _, _) -> {};

  public Cases(LongSupplier chainTimeS, Metrics metrics) {
    this.chainTimeS = chainTimeS;
    this.metrics = metrics;
    metrics.gauge("jobs_open", facts::size);
  }

  /** Returns the summary of an open job's bundle. Thread-safe. */
  Optional<CaseFacts> facts(long jobId) {
    return Optional.ofNullable(facts.get(jobId));
  }

  /** Whether this node has a quorum's acknowledgements of the job's evidence. Thread-safe. */
  boolean certified(long jobId) {
    return certified.contains(jobId);
  }

  public void trace(JobSpans to) {
    spans = to;
  }

  public void onDropped(Dropped dropped) {
    listener = dropped;
  }

  public Duties duties() {
    return duties;
  }

  /** Sets whether new jobs are refused, for example before a shutdown. Thread-safe. */
  public void drain(boolean noMore) {
    draining = noMore;
  }

  public boolean draining() {
    return draining;
  }

  /**
   * The number of open jobs at each stage.
   *
   * @param uncertified acknowledged and stored, but without a certificate yet
   * @param judging waiting for this node's verification or the committee's decision
   * @param reporting decided, but the report is not final on chain
   */
  public record UnderWay(int uncertified, int judging, int reporting) {}

  public UnderWay underWay() {
    int uncertified = 0;
    int judging = 0;
    int reporting = 0;
    for (OpenCase one : open.values()) {
      switch (one.phase) {
        case UNKNOWN, EVIDENCE -> uncertified++;
        case DRAWN, OPENED, OBSERVED -> judging++;
        case DECIDED, REPORTED -> reporting++;
      }
    }
    return new UnderWay(uncertified, judging, reporting);
  }

  long chainTimeS() {
    return chainTimeS.getAsLong();
  }

  Optional<OpenCase> find(long jobId) {
    return Optional.ofNullable(open.get(jobId));
  }

  Collection<OpenCase> all() {
    return open.values();
  }

  /** Throws a refusal if the job has already been decided, reported or dropped. */
  void requireOpen(Turn turn, long jobId) {
    if (open.containsKey(jobId)) {
      return;
    }
    CaseStore.get(turn.tx(), jobId)
        .filter(row -> row.closed() || row.phase().compareTo(Phase.DECIDED) >= 0)
        .ifPresent(row -> {
          throw Refusal.notNow(
              "JOB_CLOSED",
              "job " + JobIds.text(jobId) + " is " + row.phase() + " here: " + row.note());
        });
  }

  boolean decided(Turn turn, long jobId) {
    return CaseStore.get(turn.tx(), jobId)
        .filter(row -> row.phase().compareTo(Phase.DECIDED) >= 0)
        .isPresent();
  }

  void requireTaking() {
    if (draining) {
      throw Refusal.notNow(
          "DRAINING", "this oracle is stopping and accepts no new jobs: use the other oracles");
    }
  }

  OpenCase open(Turn turn, CaseFacts of) {
    OpenCase known = open.get(of.jobId());
    if (known != null) {
      return known;
    }
    requireTaking();
    if (open.size() >= OPEN_MAX) {
      throw Refusal.busy("TOO_MANY_JOBS", "this oracle works on " + OPEN_MAX + " jobs already");
    }
    OpenCase made = new OpenCase(of);
    made.note = "waiting for the certificate of 2f+1 acknowledgements";
    made.lastSpokenMs = turn.nowMs();
    open.put(of.jobId(), made);
    publish(made);
    return made;
  }

  void publish(OpenCase of) {
    facts.put(of.facts.jobId(), of.facts);
  }

  void save(Turn turn, OpenCase of) {
    if (of.phase != Phase.EVIDENCE) {
      certified.add(of.facts.jobId());
    }
    of.tracePhase(spans);
    CaseStore.put(turn.tx(), of.row(false), chainTimeS());
  }

  /** Drops a job for which the chain no longer accepts a verdict. */
  void drop(Turn turn, long jobId, Optional<JobOnChain> job) {
    String state = job.map(known -> known.job().state().name()).orElse("unknown");
    drop(turn, jobId, "no verdict settles it any more: " + state + " on chain");
  }

  void drop(Turn turn, long jobId, String reason) {
    OpenCase gone = open.remove(jobId);
    forget(jobId);
    if (gone != null) {
      gone.note = reason;
      gone.traceEnd(spans, reason);
      CaseStore.put(turn.tx(), gone.row(true), chainTimeS());
      listener.dropped(turn, gone.facts.epoch(), jobId);
      metrics.count("jobs_dropped");
      LOG.info("job {} dropped: {}", JobIds.text(jobId), reason);
    }
  }

  private void forget(long jobId) {
    facts.remove(jobId);
    certified.remove(jobId);
  }

  /** Records the verdicts on which the committee has agreed in one consensus decision. */
  public void decided(Turn turn, Outcome outcome) {
    Map<Long, Optional<PackedVerdict>> judged = CaseStore.decided(turn.tx(), outcome, chainTimeS());
    for (Outcome.Entry entry : outcome.entries()) {
      long jobId = entry.verdict().jobId();
      Optional<PackedVerdict> own = judged.getOrDefault(jobId, Optional.empty());
      metrics.count("jobs_decided");
      if (own.isEmpty()) {
        metrics.count("jobs_unjudged");
      }
      if (!draining) {
        duties.decided(own.isPresent(), outcome.observedAt());
      }
      String note = CaseStore.DECIDED;
      if (own.isPresent() && !own.get().equals(entry.verdict())) {
        note = "the committee's decision differs from this oracle's result";
        CaseStore.note(turn.tx(), jobId, note);
      }
      OpenCase known = open.get(jobId);
      if (known != null) {
        known.phase = Phase.DECIDED;
        known.note = note;
        known.seq = outcome.seq();
        known.tracePhase(spans);
      }
    }
  }

  /** Stores a result that this node reached after the decision, for diagnostics only. */
  void judgedLate(Turn turn, long jobId, Assessment.Judged judgement, List<String> findings) {
    if (CaseStore.judgedLate(
        turn.tx(), jobId, judgement.verdict(), judgement.leaf().data(), findings)) {
      metrics.count("verdicts_late");
    }
  }

  /** Marks the jobs of a consensus decision as finished, once their report is on chain. */
  public void reported(Turn turn, Outcome outcome) {
    for (Outcome.Entry entry : outcome.entries()) {
      long jobId = entry.verdict().jobId();
      OpenCase done = open.remove(jobId);
      if (done != null) {
        done.traceEnd(spans, entry.verdict().code().name());
      }
      forget(jobId);
    }
    CaseStore.reported(turn.tx(), outcome.jobIds(), outcome.seq(), chainTimeS());
  }

  /** Reloads the open jobs from the database, and parses each job's bundle again. */
  List<OpenCase> restore(Turn turn) {
    List<OpenCase> restored = new ArrayList<>();
    for (CaseRow row : CaseStore.open(turn.tx())) {
      EvidenceStore.bundle(turn.tx(), row.jobId(), row.bundleHash())
          .map(bytes -> CaseFacts.of(row.epoch(), row.bundleHash(), EvidenceBundle.parse(bytes)))
          .ifPresent(of -> {
            OpenCase made = OpenCase.restored(of, row);
            open.put(row.jobId(), made);
            publish(made);
            if (made.phase != Phase.EVIDENCE) {
              certified.add(row.jobId());
            }
            restored.add(made);
          });
    }
    return restored;
  }
}
