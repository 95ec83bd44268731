package network.assay.oracle.node.inference;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.wire.AnswerProposal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one question to its end: an answer on chain, or a refund. Runs on its own virtual thread.
 */
final class QuestionRun implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(QuestionRun.class);
  private static final Duration POLL = Duration.ofMillis(250);

  /**
   * After a failure, such as an endpoint's outage or a transaction that another oracle preceded.
   */
  private static final Duration RETRY = Duration.ofSeconds(5);

  private static final long TURN_MIN_S = 8;
  private static final long TURN_BLOCKS = 3;

  private final Questions node;
  private final AuditContext context;
  private final AnswerCalls.Asked asked;
  private final AnswerProposals proposals;
  private final Map<AnswerProposal, AnswerVotes> votes = new HashMap<>();
  private OptionalLong firstAcceptedNs = OptionalLong.empty();
  private boolean tookOver;
  private boolean triedRefund;
  private volatile boolean open = true;

  QuestionRun(
      Questions node, AuditContext context, AnswerCalls.Asked asked, AnswerProposals proposals) {
    this.node = node;
    this.context = context;
    this.asked = asked;
    this.proposals = proposals;
  }

  AnswerProposals proposals() {
    return proposals;
  }

  void stop() {
    open = false;
  }

  @Override
  public void run() {
    try {
      while (open) {
        Thread.sleep(tryStep() ? POLL : RETRY);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether to go on at once. */
  private boolean tryStep() {
    try {
      return !step();
    } catch (RuntimeException e) {
      LOG.debug("Question {} is tried again: {}", asked.id(), e.getMessage());
      return false;
    }
  }

  /** Returns whether it sent a transaction. */
  private boolean step() {
    Committee committee = context.chain().committee(context.chain().currentEpoch());
    if (!context.isSeated(committee.epoch())) {
      return false;
    }
    Duration wait = waitForTurn(committee);
    long overdueS = context.view().nowS() - asked.deadlineS();
    if (overdueS > 0) {
      return overdueS > wait.toSeconds() && refund();
    }
    if (!tookOver
        && proposals.sinceTakeover().compareTo(wait) > 0
        && context.auditors().find(asked.question().model()).isPresent()) {
      tookOver = true;
      proposals.takeOver(Keccak.hash(context.key().address().toArray()));
    }
    List<AnswerProposals.Accepted> accepted = proposals.accepted();
    return !accepted.isEmpty() && (hasWaited(wait) || tookOver) && deliver(committee, accepted);
  }

  /**
   * The question's id decides which oracle goes first, so that one transaction is usually enough.
   */
  private Duration waitForTurn(Committee committee) {
    int place =
        (committee.indexOf(context.key().address()) + Byte.toUnsignedInt(asked.id().toArray()[0]))
            % committee.n();
    return Duration.ofSeconds(
        place * Math.max(TURN_MIN_S, TURN_BLOCKS * context.view().deadlines().blockS()));
  }

  private boolean hasWaited(Duration wait) {
    if (firstAcceptedNs.isEmpty()) {
      firstAcceptedNs = OptionalLong.of(System.nanoTime());
    }
    return System.nanoTime() - firstAcceptedNs.orElseThrow() >= wait.toNanos();
  }

  /** A proposal that too few peers sign blocks nothing, because all are put to the vote. */
  private boolean deliver(Committee committee, List<AnswerProposals.Accepted> accepted) {
    votes.values().removeIf(each -> each.epoch() != committee.epoch());
    for (AnswerProposals.Accepted each : accepted) {
      AnswerVotes round =
          votes.computeIfAbsent(
              each.proposal(), _ -> new AnswerVotes(committee, node.domain(), each));
      round.ask(node::askMember, context.executor());
      Optional<AnswerVotes.Quorum> quorum = round.quorum(context.chain().removedKeys());
      if (quorum.isPresent()) {
        node.deliver(quorum.get());
        return true;
      }
    }
    return false;
  }

  private boolean refund() {
    if (triedRefund) {
      return false;
    }
    triedRefund = true;
    node.refund(asked.id());
    return true;
  }
}
