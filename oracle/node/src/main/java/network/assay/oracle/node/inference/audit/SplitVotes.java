package network.assay.oracle.node.inference.audit;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.wire.Accusation;
import network.assay.contracts.wire.AccusationAnswer;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Claim;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this oracle gives up a penalty that has no quorum, and signs a refund too. That is
 * voteS after it has seen f+1 votes, and only if the members that are still going to re-run the
 * response cannot complete the quorum. Otherwise a cheat with f colluders would need only to delay
 * one honest oracle. Thread-safe.
 */
public final class SplitVotes {
  private static final Logger LOG = LoggerFactory.getLogger(SplitVotes.class);

  private static final int REVIEWS_PER_VOTE = 4;

  private final AuditContext context;
  private final Ballot.Voters voters;
  private final Map<Bytes32, Split> splits =
      Collections.synchronizedMap(BoundedMap.fifo(InferenceWindow.COUNT_MAX));

  private static final class Split {
    final AtomicBoolean asking = new AtomicBoolean();
    final Map<Address, Long> silentSinceS = new ConcurrentHashMap<>();
    final long sinceS;
    volatile long nextReviewS;

    /** Stays set, because a signed refund cannot be taken back. */
    volatile boolean isFinal;

    Split(long sinceS) {
      this.sinceS = sinceS;
    }
  }

  public SplitVotes(AuditContext context, Ballot.Voters voters) {
    this.context = context;
    this.voters = voters;
  }

  /**
   * Does not wait: it asks the other members in the background, and the accuser asks again.
   *
   * @param accusation built by this oracle, so that no honest member refuses it. It has the f+1
   *     votes for {@code supported}, and the opening if there is one.
   */
  boolean isFinal(Claim claim, Accusation accusation, AuditFailure supported) {
    long nowS = context.view().nowS();
    Split split = splits.computeIfAbsent(claim.id(), _ -> new Split(nowS));
    // The failures of an insolvent provider wait for their ration, and not for votes.
    if (!context.view().isSolvent(context.view().provider(claim.session().device()))) {
      return false;
    }
    if (!split.isFinal && nowS >= split.nextReviewS && split.asking.compareAndSet(false, true)) {
      context.executor().execute(() -> review(split, accusation, supported));
    }
    return split.isFinal;
  }

  private void review(Split split, Accusation accusation, AuditFailure supported) {
    try {
      long nowS = context.view().nowS();
      split.isFinal = !mayGetQuorum(split, accusation, supported) && nowS - split.sinceS > voteS();
      split.nextReviewS = context.view().nowS() + voteS() / REVIEWS_PER_VOTE + 1;
    } finally {
      split.asking.set(false);
    }
  }

  private boolean mayGetQuorum(Split split, Accusation accusation, AuditFailure supported) {
    long epoch = InferenceWindow.fromWords(accusation.getWindow().toByteArray()).epoch();
    Committee committee = context.chain().committee(epoch);
    ByteString words = ByteString.copyFrom(supported.words());
    long votes =
        committee.keys().stream()
            .filter(oracle -> !context.chain().removedKeys().contains(oracle))
            .filter(oracle -> maySign(split, oracle, accusation, words))
            .count();
    return votes >= committee.quorum();
  }

  /** A member counts as faulty only after it has missed every call for more than voteS. */
  private boolean maySign(Split split, Address oracle, Accusation accusation, ByteString failure) {
    Optional<AccusationAnswer> answer = ask(oracle, accusation);
    if (answer.isPresent()) {
      split.silentSinceS.remove(oracle);
      return answer.get().getWillRerun() || answer.get().getFailure().getWords().equals(failure);
    }
    long nowS = context.view().nowS();
    return nowS - split.silentSinceS.computeIfAbsent(oracle, _ -> nowS) <= voteS();
  }

  private long voteS() {
    return context.market().params().voteS();
  }

  /** Also empty if the member cannot say yet, as when its chain is behind. */
  private Optional<AccusationAnswer> ask(Address oracle, Accusation accusation) {
    try {
      return Optional.of(voters.ask(oracle, accusation))
          .filter(answer -> answer.getWillRerun() || !answer.hasPending());
    } catch (RuntimeException e) {
      LOG.debug("Oracle {} gave no answer about a split vote: {}", oracle, e.getMessage());
      return Optional.empty();
    }
  }
}
