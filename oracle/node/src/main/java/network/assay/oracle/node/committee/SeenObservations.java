package network.assay.oracle.node.committee;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.consensus.Observation;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.oracle.report.Listed;
import network.assay.oracle.report.PeerMessage;

/**
 * Collects other oracles' revealed observations of undecided jobs, so that an operator can later
 * see what each oracle observed. Runs on the event loop. No verdict depends on this data, and its
 * signatures are checked only when it is read.
 */
final class SeenObservations {
  /** The most undecided jobs that are tracked. Beyond this limit, the oldest job is evicted. */
  private static final int JOBS_MAX = 20_000;

  /** The most observations kept for a job: enough for two attempts by the largest committee. */
  private static final int PER_JOB_MAX = 64;

  private final Map<Long, OfJob> byJob = BoundedMap.fifo(JOBS_MAX);

  void note(PeerMessage message) {
    if (message instanceof PeerMessage.Reveals(List<Listed<Observation>> observations)) {
      observations.forEach(this::note);
    }
  }

  private void note(Listed<Observation> observation) {
    byJob.computeIfAbsent(observation.entry().jobId(), _ -> new OfJob()).add(observation);
  }

  private static final class OfJob {
    final List<Listed<Observation>> all = new ArrayList<>();

    /** A Bloom filter of the stored observations' salts, which speeds up the duplicate check. */
    private long salts;

    void add(Listed<Observation> one) {
      long bit = 1L << (one.entry().salt().hashCode() & 63);
      boolean known =
          (salts & bit) != 0 && all.stream().anyMatch(kept -> kept.entry().equals(one.entry()));
      if (!known && all.size() < PER_JOB_MAX) {
        salts |= bit;
        all.add(one);
      }
    }
  }

  /** Removes and returns the decided jobs' observations, encoded for {@link Observers#read}. */
  byte[] take(Outcome outcome) {
    List<Listed<Observation>> out = new ArrayList<>();
    for (Outcome.Entry entry : outcome.entries()) {
      OfJob seen = byJob.remove(entry.verdict().jobId());
      if (seen != null) {
        out.addAll(seen.all);
      }
    }
    return ListCodec.encode(out).toByteArray();
  }

  void forget(long jobId) {
    byJob.remove(jobId);
  }
}
