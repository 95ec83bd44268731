package network.assay.oracle.report;

import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import network.assay.contracts.protocol.TypedStruct;

/**
 * Detects whether this member's store was replaced by an older copy. After each start, the member
 * asks its peers for its last vote. A vote that is missing from the store proves a rollback. The
 * member then follows the log without voting until it is past every height at which it may have
 * voted. Decision: docs/design/decisions/0020.
 */
final class StoreRollbackCheck {
  /** Placeholder height: a rollback was detected, but its extent is not known yet. */
  static final long NOT_KNOWN = Long.MAX_VALUE;

  private final CommitteeView view;
  private final Signatures signatures;
  private final Certificates certificates;
  private final long height;
  private final Set<TypedStruct> storedVotes;
  private final long nonce;
  private final Set<Integer> answered = new HashSet<>();
  private Optional<Decision> last = Optional.empty();
  private long silentUntil;
  private boolean rollbackDetected;
  private boolean askedAgain;
  private boolean finished;

  /**
   * Creates the check for one start.
   *
   * @param height the height being decided, according to the store
   * @param storedVotes this member's stored votes at that height
   * @param abstainUntil the persisted height up to which this member must not vote; 0 for none
   * @param nonce unique to each start
   */
  StoreRollbackCheck(
      CommitteeView view,
      Signatures signatures,
      long height,
      Set<TypedStruct> storedVotes,
      long abstainUntil,
      long nonce) {
    this.view = view;
    this.signatures = signatures;
    this.certificates = new Certificates(view, signatures);
    this.height = height;
    this.storedVotes = storedVotes;
    this.nonce = nonce;
    this.rollbackDetected = abstainUntil == NOT_KNOWN;
    this.silentUntil = rollbackDetected ? 0 : abstainUntil;
  }

  PeerMessage.Recall request() {
    return new PeerMessage.Recall(view.epoch(), nonce);
  }

  /**
   * Whether the check is running and the response is for this start. A delayed response to an
   * earlier start's request would omit the votes cast since.
   */
  boolean waitsFor(PeerMessage.Recalled answer) {
    return !finished && answer.nonce() == nonce;
  }

  /** Processes a response. Returns the reason for rejection if it is invalid. */
  Optional<String> onAnswer(int from, PeerMessage.Recalled answer) {
    Optional<String> objection = answer.last().flatMap(certificates::objection);
    if (objection.isPresent()) {
      return objection;
    }
    if (answer.vote().isPresent()) {
      Signed<? extends TypedStruct> vote = answer.vote().get();
      if (!signatures.signer(vote).equals(OptionalInt.of(view.self()))) {
        return Optional.of("the recalled vote is not this node's");
      }
      long seq = Ballots.seq(vote.body());
      if (Ballots.epoch(vote.body()) == view.epoch()
          && (seq > height || (seq == height && !storedVotes.contains(vote.body())))) {
        rollbackDetected = true;
        silentUntil = Math.max(silentUntil, seq);
      }
    }
    if (answer.last().isPresent()
        && answer.last().get().seq() > last.map(Decision::seq).orElse(0L)) {
      last = answer.last();
    }
    answered.add(from);
    return Optional.empty();
  }

  /** Records that the request timed out and is being resent. */
  void askedAgain() {
    askedAgain = true;
  }

  /**
   * Whether enough peers have responded. Normally 2f+1 are required. After a resend, 2f suffice
   * unless a rollback was detected. With fewer than 2f peers online, nothing can be decided anyway.
   */
  boolean hasEnoughResponses() {
    int want = askedAgain && !rollbackDetected ? view.quorum() - 1 : view.quorum();
    return answered.size() >= want;
  }

  /** Whether a rollback to an older copy of the store was detected. */
  boolean rollbackDetected() {
    return rollbackDetected;
  }

  /**
   * Returns the last height at which this member must not vote: at least the peers' highest decided
   * height, plus two after a rollback. A vote at height h implies that h-1 was decided by 2f+1
   * members, which had all seen h-2 decided. Any 2f+1 responders include at least one honest member
   * of that quorum.
   */
  long silentUntil() {
    long decided = last.map(Decision::seq).orElse(0L);
    return Math.max(silentUntil, rollbackDetected ? decided + 2 : decided);
  }

  /** The highest decision received from a peer. */
  Optional<Decision> last() {
    return last;
  }

  boolean isFinished() {
    return finished;
  }

  void end() {
    finished = true;
  }
}
