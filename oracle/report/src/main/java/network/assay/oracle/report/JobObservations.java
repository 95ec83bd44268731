package network.assay.oracle.report;

import java.util.Arrays;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.protocol.consensus.ListHashes;

/**
 * The members' observations of one undecided job, grouped by attempt. An attempt is one
 * commit-reveal exchange. Only a window of attempts around the current one is tracked.
 */
final class JobObservations {
  /**
   * Number of future attempts to track. Honest oracles are rarely further apart, and they resend
   * dropped messages.
   */
  private static final long AHEAD_MAX = 2;

  /** Number of past attempts to track, because a late reveal may still complete a quorum in one. */
  private static final long BEHIND_MAX = 2;

  /**
   * Limit on attempts without agreement. At the limit, no further attempt starts and the job is
   * left to its deadline on chain.
   */
  static final long ATTEMPTS_MAX = 64;

  /**
   * A value that 2f+1 members agree on, with this node's own observation if it matches. {@code
   * sawOtherwise} is true if this node observed the job in that attempt but has no matching
   * observation.
   */
  record Supported(
      long jobId,
      long attempt,
      ObservationRound.Agreement agreement,
      Optional<Durable.Observed> own,
      boolean sawOtherwise) {}

  final long jobId;

  /** The peer whose message created this record, or -1 if this node observes the job itself. */
  int openedBy;

  long resends;

  /** The node's count of decided verdicts when it last considered resending for this job. */
  long decisionsSeen;

  /**
   * How many of this job's resends fell due while the committee was busy deciding other jobs.
   * Resends of a job that this node can propose are not counted.
   */
  int resendsDueWhileBusy;

  /** Whether the current attempt has timed out, which allows moving to the next one. */
  boolean attemptTimedOut;

  private final CommitteeView view;
  private final ListHashes hashes;
  private final TreeMap<Long, ObservationRound> rounds = new TreeMap<>();
  private final TreeMap<Long, Durable.Observed> own = new TreeMap<>();
  private long attempt = 1;

  /** The round of {@link #attempt}, cached because nearly every message refers to it. */
  private ObservationRound current;

  private long firstAttempt = 1;
  private final long[] newestAttempt;
  private boolean revealed;
  private Optional<Supported> supported = Optional.empty();

  JobObservations(CommitteeView view, ListHashes hashes, long jobId, int openedBy) {
    this.view = view;
    this.hashes = hashes;
    this.jobId = jobId;
    this.openedBy = openedBy;
    this.newestAttempt = new long[view.n()];
    this.current = findOrCreateRound(attempt);
  }

  long attempt() {
    return attempt;
  }

  boolean inWindow(long wanted) {
    return allowed(wanted) && wanted >= attempt - BEHIND_MAX && wanted <= attempt + AHEAD_MAX;
  }

  ObservationRound round(long wanted) {
    return wanted == attempt ? current : findOrCreateRound(wanted);
  }

  private ObservationRound findOrCreateRound(long wanted) {
    return rounds.computeIfAbsent(wanted, _ -> new ObservationRound(view, hashes));
  }

  ObservationRound round() {
    return current;
  }

  Optional<Durable.Observed> own() {
    return Optional.ofNullable(own.get(attempt));
  }

  void own(Durable.Observed observed) {
    own.put(observed.attempt(), observed);
    supported = supported.map(agreed -> support(agreed.attempt(), agreed.agreement()));
  }

  boolean revealed() {
    return revealed;
  }

  void setRevealed() {
    revealed = true;
  }

  /**
   * Records the highest attempt for which a member has sent a commitment, even if that attempt is
   * not tracked.
   */
  void sawAttempt(int member, long seen) {
    newestAttempt[member] = Math.max(newestAttempt[member], seen);
  }

  /** Returns the highest attempt that at least {@code members} members have reached. */
  long reachedBy(int members) {
    long[] sorted = newestAttempt.clone();
    Arrays.sort(sorted);
    return sorted[sorted.length - members];
  }

  boolean allowed(long wanted) {
    return wanted >= firstAttempt && wanted < firstAttempt + ATTEMPTS_MAX;
  }

  /** Advances to a later attempt and drops the attempts that leave the window. */
  void moveTo(long next) {
    attempt = next;
    current = findOrCreateRound(next);
    revealed = false;
    attemptTimedOut = false;
    rounds.headMap(next - BEHIND_MAX).clear();
    own.headMap(next - BEHIND_MAX).clear();
  }

  /** Returns the quorum agreement that {@link #seekSupport} found, or empty if there is none. */
  Optional<Supported> supported() {
    return supported;
  }

  /**
   * Records the value, if any, that 2f+1 members revealed in the given attempt. The first such
   * agreement suffices to decide the job.
   */
  void seekSupport(long inAttempt) {
    if (inWindow(inAttempt)) {
      supported = round(inAttempt).agreed().map(agreed -> support(inAttempt, agreed));
    }
  }

  private Supported support(long inAttempt, ObservationRound.Agreement agreement) {
    Optional<Durable.Observed> same =
        own.values().stream()
            .filter(mine -> mine.leafHash().equals(agreement.leafHash()))
            .filter(mine -> mine.verdict().hash().equals(agreement.verdictHash()))
            .findFirst();
    boolean sawOtherwise = same.isEmpty() && own.containsKey(inAttempt);
    return new Supported(jobId, inAttempt, agreement, same, sawOtherwise);
  }

  /**
   * Discards all observations and starts a new attempt. Called after a CHECKPOINT (an interim
   * verdict) is decided.
   */
  void checkpointed() {
    supported = Optional.empty();
    rounds.clear();
    own.clear();
    moveTo(attempt + 1);
    firstAttempt = attempt;
  }
}
