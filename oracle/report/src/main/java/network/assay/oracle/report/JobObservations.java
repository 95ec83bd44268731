package network.assay.oracle.report;

import java.util.Arrays;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.protocol.consensus.ListHashes;

/** The observations of one undecided job: a window of attempts, of which one is current. */
final class JobObservations {
  /** Future attempts to keep. Honest oracles are rarely further apart, and they resend. */
  private static final long AHEAD_MAX = 2;

  /** Old attempts kept, because a late reveal may still complete one. */
  private static final long BEHIND_MAX = 2;

  /** After so many attempts without agreement the job is left to its deadline on chain. */
  static final long ATTEMPTS_MAX = 64;

  /** A value that 2f+1 agree on, with this node's own observation if it matches. */
  record Supported(
      long jobId,
      long attempt,
      ObservationRound.Agreement agreement,
      Optional<Durable.Observed> own,
      boolean sawOtherwise) {}

  final long jobId;

  /** The peer whose message opened the record, or -1 for this node itself. */
  int openedBy;

  long resends;

  /** The node's count of decided verdicts when it last considered resending for this job. */
  long decisionsSeen;

  /** How many resends were considered for skipping because heights were being decided. */
  int turnsWaited;

  /** Whether the current attempt has timed out, which allows moving to the next one. */
  boolean patienceOver;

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
    this.current = kept(attempt);
  }

  long attempt() {
    return attempt;
  }

  boolean inWindow(long wanted) {
    return allowed(wanted) && wanted >= attempt - BEHIND_MAX && wanted <= attempt + AHEAD_MAX;
  }

  ObservationRound round(long wanted) {
    return wanted == attempt ? current : kept(wanted);
  }

  private ObservationRound kept(long wanted) {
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

  /** Records that a member has committed in an attempt, even one outside the window. */
  void sawAttempt(int member, long seen) {
    newestAttempt[member] = Math.max(newestAttempt[member], seen);
  }

  /** The highest attempt that {@code members} members have all reached. */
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
    current = kept(next);
    revealed = false;
    patienceOver = false;
    rounds.headMap(next - BEHIND_MAX).clear();
    own.headMap(next - BEHIND_MAX).clear();
  }

  /** What {@link #seekSupport} found. */
  Optional<Supported> supported() {
    return supported;
  }

  /** Checks the attempt for an agreement. The first one found suffices to decide the job. */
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

  /** After a CHECKPOINT was decided: the next observation is a new attempt with a clean table. */
  void checkpointed() {
    supported = Optional.empty();
    rounds.clear();
    own.clear();
    moveTo(attempt + 1);
    firstAttempt = attempt;
  }
}
