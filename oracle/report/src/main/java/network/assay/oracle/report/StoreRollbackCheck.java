package network.assay.oracle.report;

import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import network.assay.contracts.protocol.TypedStruct;

/**
 * Whether this member's store is the one that it wrote last. After each start it asks the others
 * for the last vote that they hold of it. One that the store does not know proves that an older
 * copy was put back: then the member only follows the log until it is past every height at which it
 * can have voted. Decision: docs/design/decisions/0020.
 */
final class StoreRollbackCheck {
  /** In place of a height: an older copy was found out, and how far it is behind is not known. */
  static final long NOT_KNOWN = Long.MAX_VALUE;

  private final CommitteeView view;
  private final Signatures signatures;
  private final Certificates certificates;
  private final long height;
  private final Set<TypedStruct> known;
  private final long nonce;
  private final Set<Integer> answered = new HashSet<>();
  private Optional<Decision> last = Optional.empty();
  private long silentUntil;
  private boolean older;
  private boolean askedAgain;
  private boolean over;

  /**
   * @param height the open height, as the store has it
   * @param known this member's votes there
   * @param abstains up to which height an earlier life found that it must not vote; 0 for none
   * @param nonce another at each start
   */
  StoreRollbackCheck(
      CommitteeView view,
      Signatures signatures,
      long height,
      Set<TypedStruct> known,
      long abstains,
      long nonce) {
    this.view = view;
    this.signatures = signatures;
    this.certificates = new Certificates(view, signatures);
    this.height = height;
    this.known = known;
    this.nonce = nonce;
    this.older = abstains == NOT_KNOWN;
    this.silentUntil = older ? 0 : abstains;
  }

  PeerMessage.Recall question() {
    return new PeerMessage.Recall(view.epoch(), nonce);
  }

  /**
   * An answer to an earlier start's question can come late, from a peer's queue: it knows nothing
   * of the votes that were cast since.
   */
  boolean waitsFor(PeerMessage.Recalled answer) {
    return !over && answer.nonce() == nonce;
  }

  /** Takes an answer; says what is wrong with one that does not count. */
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
          && (seq > height || (seq == height && !known.contains(vote.body())))) {
        older = true;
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

  /** The question has been out for a while. */
  void askedAgain() {
    askedAgain = true;
  }

  /**
   * Whether enough others have answered: 2f+1, or, where nothing speaks against the store, 2f after
   * some patience. With fewer nothing can be decided anyway.
   */
  boolean enough() {
    int want = askedAgain && !older ? view.quorum() - 1 : view.quorum();
    return answered.size() >= want;
  }

  /** An older copy of the store was put back. */
  boolean older() {
    return older;
  }

  /**
   * The last height at which this member must not vote: what others have decided; and of an older
   * store two more. For who has voted at a height has seen the one before it decided, by 2f+1 who
   * had all seen the one before that; one honest of them is among any 2f+1 that answer.
   */
  long silentUntil() {
    long decided = last.map(Decision::seq).orElse(0L);
    return Math.max(silentUntil, older ? decided + 2 : decided);
  }

  /** The highest decision that was shown. */
  Optional<Decision> last() {
    return last;
  }

  boolean over() {
    return over;
  }

  void end() {
    over = true;
  }
}
