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
 * What an epoch's log has decided: the outcomes that the chain has not shown yet, and the newest
 * decisions in full. Of jobs the last verdict's height is remembered for a while, and then asked of
 * the node's store: an epoch may have millions.
 */
final class DecidedHeights {
  /** Decisions kept in memory for peers that lag; older ones come from the node's store. */
  static final int RECENT_MAX = 64;

  /** More than can be observed at once, so that each job is asked for once; some 10 MB. */
  private static final int JOBS_MAX = 1 << 16;

  private final PastVerdicts past;
  private final Map<Long, Optional<Last>> byJob = BoundedMap.lru(JOBS_MAX);
  private final TreeMap<Long, Outcome> unreported = new TreeMap<>();
  private final SequencedMap<Long, Decision> recent = new LinkedHashMap<>();
  private long height = 1;

  DecidedHeights(PastVerdicts past) {
    this.past = past;
  }

  /** The height that is being decided: one above the last decided. */
  long height() {
    return height;
  }

  /**
   * Takes back a decision made before a start, in sequence: the newest, and those before them that
   * the chain may not have shown. The others are in the node's store, as are all jobs.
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

  /** Takes the decision of exactly {@link #height}. */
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

  /** An old height of which every job has been decided again need not reach the chain any more. */
  private void forgetIfSuperseded(long seq) {
    Outcome old = unreported.get(seq);
    if (old != null
        && old.entries().stream()
            .noneMatch(
                entry -> of(entry.verdict().jobId()).filter(d -> d.seq() == seq).isPresent())) {
      unreported.remove(seq);
    }
  }

  /** What was last decided of a job. */
  Optional<Last> of(long jobId) {
    return byJob.computeIfAbsent(jobId, past::of);
  }

  /** Whether a job has its last verdict. */
  boolean closed(long jobId) {
    return of(jobId).filter(last -> last.checkpointPaid().isEmpty()).isPresent();
  }

  Optional<Decision> decision(long seq) {
    return Optional.ofNullable(recent.get(seq));
  }

  /** The outcome of a height that the chain has not shown, as far as this node knows. */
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
