package network.assay.oracle.node.inference.questions;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.contracts.wire.AnswerVerdict;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.inference.market.Claim;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the committee's signatures for one proposal. Thread-safe. */
final class AnswerVotes {
  private static final Logger LOG = LoggerFactory.getLogger(AnswerVotes.class);

  /** How long a decided answer is awaited although "undecided" already has a quorum. */
  private static final Duration VERDICT_TIMEOUT = Duration.ofSeconds(10);

  /** A member whose last call failed is asked again after this. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  private static final Set<String> UNSERVED =
      Set.of(QuestionContext.MODEL_NOT_LOADED, QuestionContext.QUESTION_NOT_OPEN, "NOT_SUPPORTED");

  private final Committee committee;
  private final Eip712Domain domain;
  private final AnswerProposals.Accepted accepted;
  private final long startedNs = System.nanoTime();
  private final Map<Integer, AnswerVerdict> verdicts = new ConcurrentHashMap<>();
  private final Set<Integer> asking = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Failure> failures = new ConcurrentHashMap<>();

  /** A member's last call, which failed. */
  private record Failure(String reason, long atNs) {}

  /** An answer that the router will accept. */
  record Quorum(ModelAnswer answer, QuorumSignatures signatures) {}

  AnswerVotes(Committee committee, Eip712Domain domain, AnswerProposals.Accepted accepted) {
    this.committee = committee;
    this.domain = domain;
    this.accepted = accepted;
  }

  long epoch() {
    return committee.epoch();
  }

  /** Asks each member that has neither given a verdict nor an open call. Does not wait. */
  void ask(BiFunction<Address, AnswerProposal, AnswerVerdict> member, Executor executor) {
    IntStream.range(0, committee.n())
        .filter(index -> !verdicts.containsKey(index) && !hasJustFailed(index) && asking.add(index))
        .forEach(index -> executor.execute(() -> ask(member, index)));
  }

  private boolean hasJustFailed(int index) {
    Failure last = failures.get(index);
    return last != null && System.nanoTime() - last.atNs() < RETRY.toNanos();
  }

  private void ask(BiFunction<Address, AnswerProposal, AnswerVerdict> member, int index) {
    try {
      AnswerVerdict verdict = member.apply(committee.keys().get(index), accepted.proposal());
      if (verdict.getAccepted() || !verdict.getRefusal().isEmpty()) {
        verdicts.put(index, verdict);
      }
      failures.remove(index);
    } catch (RuntimeException e) {
      failures.put(index, new Failure(reasonOf(e), System.nanoTime()));
      LOG.debug("Oracle {} gave no verdict on an answer: {}", index, e.getMessage());
    } finally {
      asking.remove(index);
    }
  }

  private static String reasonOf(RuntimeException failure) {
    return Optional.ofNullable(Status.trailersFromThrowable(failure))
        .map(trailers -> trailers.get(Refusal.REASON))
        .orElse("");
  }

  /** Whether members are still working, and could complete a quorum. */
  boolean isPending() {
    long agreed = verdicts.values().stream().filter(AnswerVerdict::getAccepted).count();
    int working = committee.n() - verdicts.size() - failures.size();
    return working > 0 && agreed + working >= committee.quorum();
  }

  /** Whether so many members lack the model or the router that no quorum is possible. */
  boolean isUnserved() {
    long lacking =
        failures.values().stream().filter(each -> UNSERVED.contains(each.reason())).count();
    return committee.n() - lacking < committee.quorum();
  }

  /** The best answer that has a quorum. */
  Optional<Quorum> quorum(Set<Address> removed) {
    if (verdicts.size() < committee.quorum()) {
      return Optional.empty();
    }
    boolean waitsForFirst =
        verdicts.size() < committee.n()
            && System.nanoTime() - startedNs < VERDICT_TIMEOUT.toNanos();
    return accepted.answers().stream()
        .limit(waitsForFirst ? 1 : Long.MAX_VALUE)
        .flatMap(answer -> quorumFor(answer, removed).stream())
        .findFirst();
  }

  private Optional<Quorum> quorumFor(ModelAnswer answer, Set<Address> removed) {
    Bytes32 digest = answer.digest(domain);
    Map<Integer, Signature> signatures = new HashMap<>();
    verdicts.forEach((index, verdict) -> {
      Address key = committee.keys().get(index);
      verdict.getSignaturesList().stream()
          .limit(2)
          .map(SignedStruct::getSignature)
          .filter(each -> !removed.contains(key) && isSigned(digest, each, key))
          .forEach(each -> signatures.put(index, Signature.of(each.toByteArray())));
    });
    return signatures.size() < committee.quorum()
        ? Optional.empty()
        : Optional.of(new Quorum(answer, QuorumSignatures.pack(committee, signatures)));
  }

  /** A malformed signature must not hide the others. */
  private static boolean isSigned(Bytes32 digest, ByteString signature, Address key) {
    try {
      return Claim.isSigned(digest, signature, key);
    } catch (ProtocolException _) {
      return false;
    }
  }
}
