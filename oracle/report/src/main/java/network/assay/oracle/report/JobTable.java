package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.consensus.ListHashes;

/** The observed jobs, oldest first, with limits on how many this node and each peer may add. */
final class JobTable {
  /**
   * Limit on jobs that peers may add before this node observes them. It is divided among the peers,
   * so a faulty peer can only fill its own share.
   */
  private static final int OPENED_BY_PEERS_MAX = 1_024 * (Committee.SIZE_MAX - 1);

  private final CommitteeView view;
  private final ListHashes hashes;
  private final Map<Long, JobObservations> jobs = new LinkedHashMap<>();
  private final List<SequencedSet<Long>> openedByPeer = new ArrayList<>();
  private int openedByUs;

  JobTable(CommitteeView view, ListHashes hashes) {
    this.view = view;
    this.hashes = hashes;
    for (int i = 0; i < view.n(); i++) {
      openedByPeer.add(new LinkedHashSet<>());
    }
  }

  /**
   * Returns one peer's share of the limit. Small committees need large shares: they are fast, so a
   * peer that is one second ahead is thousands of jobs ahead.
   */
  static int shareOfAPeer(CommitteeView view) {
    return OPENED_BY_PEERS_MAX / (view.n() - 1);
  }

  Optional<JobObservations> find(long jobId) {
    return Optional.ofNullable(jobs.get(jobId));
  }

  Collection<JobObservations> all() {
    return jobs.values();
  }

  /** Returns the number of jobs that this node observes itself. */
  int own() {
    return openedByUs;
  }

  /**
   * Finds or creates the record of a job that this node observes. Returns empty if there is no
   * record and the node is at its job limit.
   */
  Optional<JobObservations> openOwn(long jobId) {
    JobObservations job = jobs.get(jobId);
    if (openedByUs >= Observations.JOBS_MAX) {
      return Optional.ofNullable(job);
    }
    if (job == null) {
      return Optional.of(open(jobId, -1));
    }
    if (job.openedBy >= 0) {
      release(job);
      job.openedBy = -1; // counts against this node's limit instead of the peer's
      countAgainstLimit(job);
    }
    return Optional.of(job);
  }

  /** Finds or creates the record of a job named in a peer's message. */
  JobObservations openFor(int peer, long jobId) {
    JobObservations job = jobs.get(jobId);
    return job == null ? open(jobId, peer) : job;
  }

  private JobObservations open(long jobId, int openedBy) {
    JobObservations job = new JobObservations(view, hashes, jobId, openedBy);
    jobs.put(jobId, job);
    countAgainstLimit(job);
    return job;
  }

  private void countAgainstLimit(JobObservations job) {
    if (job.openedBy < 0) {
      openedByUs++;
      return;
    }
    SequencedSet<Long> opened = openedByPeer.get(job.openedBy);
    opened.add(job.jobId);
    if (opened.size() > shareOfAPeer(view)) {
      jobs.remove(opened.removeFirst()); // evict the oldest; honest observers will resend
    }
  }

  private void release(JobObservations job) {
    if (job.openedBy < 0) {
      openedByUs--;
    } else {
      openedByPeer.get(job.openedBy).remove(job.jobId);
    }
  }

  void forget(long jobId) {
    JobObservations job = jobs.remove(jobId);
    if (job != null) {
      release(job);
    }
  }
}
