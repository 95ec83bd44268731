package network.assay.oracle.node.inference.audit;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.wire.Accusation;
import network.assay.contracts.wire.AccusationAnswer;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.evidence.SignedWords;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.node.inference.market.Openings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the committee's votes on one response. Thread-safe. */
public final class Ballot {
  private static final Logger LOG = LoggerFactory.getLogger(Ballot.class);
  private static final Duration RECENT = Duration.ofSeconds(60);
  private static final long RECENT_BLOCKS = 30;

  /** Asks one member of the committee, which may be this oracle. Blocks, and may throw. */
  public interface Voters {
    AccusationAnswer ask(Address oracle, Accusation accusation);
  }

  /** A failure with 2f+1 signatures. */
  record Quorum(AuditFailure failure, QuorumSignatures signatures) {}

  private final AuditContext context;
  private final Openings openings;
  private final Voters voters;
  private final Bytes32 window;
  private final Claim claim;
  private final Committee committee;
  private final long firstBlock;
  private final Set<Question> asked = ConcurrentHashMap.newKeySet();
  private final Set<Integer> acquitting = ConcurrentHashMap.newKeySet();
  private final Map<AuditFailure, Map<Integer, Signature>> votes = new ConcurrentHashMap<>();

  /** A member is asked again once the accuser has the opening, and to end a split vote. */
  private record Question(int member, boolean opened, long round) {}

  Ballot(AuditContext context, Openings openings, Voters voters, Bytes32 window, Duty duty) {
    this.context = context;
    this.openings = openings;
    this.voters = voters;
    this.window = window;
    this.claim = duty.claim();
    this.committee = context.chain().committee(duty.proof().window().epoch());
    this.firstBlock = context.chain().head().block();
  }

  boolean isRecent() {
    return context.chain().head().block() - firstBlock < recentBlocks();
  }

  /** Asks every member that has not given a final answer and is not being asked. Does not wait. */
  void ask(Accusation bare, boolean overdue) {
    Accusation accusation = bare.toBuilder().addAllVotes(leadingVotes()).build();
    // Repeated, because a member whose chain is behind does not endorse yet.
    long round =
        overdue && hasSupport()
            ? 1 + (context.chain().head().block() - firstBlock) / recentBlocks()
            : 0;
    asked.removeIf(question -> question.round() != round);
    for (int member = 0; member < committee.n(); member++) {
      Question question = new Question(member, accusation.hasOpening(), round);
      if (asked.add(question)) {
        context.executor().execute(() -> ask(question, accusation));
      }
    }
  }

  /** For the members that cannot re-run the response; see {@link Endorsement}. */
  private List<SignedStruct> leadingVotes() {
    return votes.entrySet().stream()
        .max(Comparator.comparingInt(tally -> tally.getValue().size()))
        .stream()
        .flatMap(tally ->
            tally.getValue().values().stream().map(vote -> Wire.struct(tally.getKey(), vote)))
        .toList();
  }

  private void ask(Question question, Accusation accusation) {
    Address oracle = committee.keys().get(question.member());
    try {
      if (record(question, voters.ask(oracle, accusation))) {
        return;
      }
    } catch (RuntimeException e) {
      LOG.debug("Oracle {} gave no vote on {}: {}", oracle, claim.id(), e.getMessage());
    }
    asked.remove(question);
  }

  /** Returns whether the answer is final. */
  private boolean record(Question question, AccusationAnswer answer) {
    if (answer.hasOpening() && !question.opened()) {
      openings.keep(Opening.bind(claim, answer.getOpening()), window);
    }
    if (answer.hasFailure()) {
      count(question.member(), answer.getFailure());
    } else if (answer.hasDeclined() && question.opened()) {
      acquitting.add(question.member());
    }
    return answer.hasFailure() || answer.hasDeclined();
  }

  private void count(int member, SignedStruct vote) {
    SignedWords signed = Wire.words(vote);
    AuditFailure failure = AuditFailure.fromWords(signed.words());
    if (failure.window().equals(window)
        && failure.request().equals(claim.id())
        && Claim.isSigned(
            failure.digest(context.domain()), vote.getSignature(), committee.keys().get(member))) {
      votes
          .computeIfAbsent(failure, _ -> new ConcurrentHashMap<>())
          .put(member, signed.signature());
    }
  }

  /**
   * Whether f+1 members declined after seeing the opening, or a quorum has answered an overdue vote
   * and no f+1 agree. Either way, an honest member does not support the failure.
   */
  boolean isLost(boolean overdue) {
    Set<Integer> answered = new HashSet<>(acquitting);
    votes.values().forEach(tally -> answered.addAll(tally.keySet()));
    return acquitting.size() > committee.f()
        || (overdue && !isRecent() && answered.size() >= committee.quorum() && !hasSupport());
  }

  private boolean hasSupport() {
    return leadingVotes().size() > committee.f();
  }

  Optional<Quorum> quorum() {
    Set<Address> removed = context.chain().removedKeys();
    // A member may have signed both a failure and, later, a mere refund.
    var penaltiesFirst =
        votes.entrySet().stream()
            .sorted(Comparator.comparing(tally -> tally.getKey().kind() == AuditFailure.UNJUDGED))
            .toList();
    for (var tally : penaltiesFirst) {
      Map<Integer, Signature> valid = new HashMap<>(tally.getValue());
      valid.keySet().removeIf(member -> removed.contains(committee.keys().get(member)));
      if (valid.size() >= committee.quorum()) {
        return Optional.of(new Quorum(tally.getKey(), QuorumSignatures.pack(committee, valid)));
      }
    }
    return Optional.empty();
  }

  private long recentBlocks() {
    return context.chain().blocksIn(RECENT, RECENT_BLOCKS);
  }
}
