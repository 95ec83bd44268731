package network.assay.oracle.report;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.oracle.report.PastVerdicts.Last;

/**
 * Remembers an epoch's consensus decisions: the newest ones, and the outcomes that are not on chain
 * yet. Each job's last verdict is cached and otherwise read from the node's database, because an
 * epoch may have millions of jobs.
 */
final class DecidedHeights {
  /** Number of decisions kept in memory for lagging peers. Older ones are read from the store. */
  static final int RECENT_MAX = 64;

  /**
   * Number of jobs whose last verdict is cached, about 10 MB. This exceeds the number of jobs
   * observed at once, so each job is loaded only once.
   */
  private static final int JOBS_MAX = 1 << 16;

  private final PastVerdicts past;
  private final Map<Long, Optional<Last>> byJob = BoundedMap.lru(JOBS_MAX);
  private final TreeMap<Long, Outcome> unreported = new TreeMap<>();
  private final SequencedMap<Long, Decision> recent = new LinkedHashMap<>();
  private long height = 1;

  DecidedHeights(PastVerdicts past) {
    this.past = past;
  }

  /** The sequence number of the decision in progress, which follows the last decision's number. */
  long height() {
    return height;
  }

  /**
   * Restores a stored decision. Call it in ascending order for the newest decisions and for older
   * decisions that may not be on chain. The remaining decisions need not be restored.
   */
  void restore(Decision decision) {
    if (decision.seq() < height) {
      throw new IllegalStateException(
          "restored decision: expected seq " + height + " or more, got " + decision.seq());
    }
    remember(decision);
    for (Outcome.Entry entry : decision.outcome().entries()) {
      PackedVerdict verdict = entry.verdict();
      if (of(verdict.jobId()).filter(last -> last.seq() >= decision.seq()).isEmpty()) {
        byJob.put(verdict.jobId(), Optional.of(Last.of(decision.seq(), verdict)));
      }
    }
    forgetIfSuperseded(decision.seq());
  }

  /** Adds the next decision. Throws unless the decision is for {@link #height}. */
  void add(Decision decision) {
    if (decision.seq() != height) {
      throw new IllegalStateException(
          "decision: expected seq " + height + ", got " + decision.seq() + "; a height is missing");
    }
    remember(decision);
    for (Outcome.Entry entry : decision.outcome().entries()) {
      PackedVerdict verdict = entry.verdict();
      Optional<Last> before = of(verdict.jobId());
      byJob.put(verdict.jobId(), Optional.of(Last.of(decision.seq(), verdict)));
      before.ifPresent(last -> forgetIfSuperseded(last.seq()));
    }
  }

  private void remember(Decision decision) {
    height = decision.seq() + 1;
    unreported.put(decision.seq(), decision.outcome());
    recent.put(decision.seq(), decision);
    if (recent.size() > RECENT_MAX) {
      recent.pollFirstEntry();
    }
  }

  /** Stops waiting for a decision's report if later decisions cover all of its jobs. */
  private void forgetIfSuperseded(long seq) {
    Outcome old = unreported.get(seq);
    if (old != null
        && old.entries().stream()
            .noneMatch(
                entry -> of(entry.verdict().jobId()).filter(d -> d.seq() == seq).isPresent())) {
      unreported.remove(seq);
    }
  }

  /** Returns the last decided verdict of a job. */
  Optional<Last> of(long jobId) {
    return byJob.computeIfAbsent(jobId, past::of);
  }

  /** Whether the job's last verdict is final, that is, not an interim CHECKPOINT verdict. */
  boolean closed(long jobId) {
    return of(jobId).filter(last -> last.checkpointPaid().isEmpty()).isPresent();
  }

  Optional<Decision> decision(long seq) {
    return Optional.ofNullable(recent.get(seq));
  }

  /** Returns the outcome of a height whose report is not known to be on chain. */
  Optional<Outcome> unreported(long seq) {
    return Optional.ofNullable(unreported.get(seq));
  }

  SequencedMap<Long, Outcome> unreported() {
    return unreported;
  }

  void reported(long seq) {
    unreported.remove(seq);
  }
}
