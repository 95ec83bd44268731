package network.assay.oracle.node.inference.questions;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.oracle.node.inference.market.AuditContext;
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
  private final QuestionContext context;
  private final AuditContext audits;
  private final OpenQuestion question;
  private final AnswerCalls.Asked asked;
  private final AnswerProposals proposals;
  private final Map<AnswerProposal, AnswerVotes> votes = new LinkedHashMap<>();
  private Optional<Instant> quorumFound = Optional.empty();
  private boolean triedRefund;

  QuestionRun(Questions node, QuestionContext context, OpenQuestion question) {
    this.node = node;
    this.context = context;
    this.audits = context.audits();
    this.question = question;
    this.asked = question.asked();
    this.proposals = new AnswerProposals(context, question);
  }

  OpenQuestion question() {
    return question;
  }

  AnswerProposals proposals() {
    return proposals;
  }

  @Override
  public void run() {
    try {
      while (!question.isOver()) {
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
    Committee committee = audits.chain().committee(audits.chain().currentEpoch());
    long overdueS = audits.view().nowS() - asked.deadlineS();
    if (!audits.isSeated(committee.epoch())) {
      question.wantAnswer(false);
      question.stopAwaitingPeers();
      return false;
    }
    if (overdueS > 0) {
      question.stopAwaitingPeers();
      return overdueS > waitForTurn(committee).toSeconds() && refund();
    }
    Optional<AnswerVotes.Quorum> quorum = collect(committee);
    question.wantAnswer(quorum.isEmpty());
    if (quorum.isPresent()) {
      question.stopAwaitingPeers();
      context.unpaid().quorumFound(asked.question());
      return deliverInTurn(committee, quorum.get());
    }
    boolean isVoting = votes.values().stream().anyMatch(AnswerVotes::isPending);
    if (!isVoting && !votes.isEmpty()) {
      giveUpVotes();
    }
    return false;
  }

  /** A proposal that too few peers sign blocks nothing, because all are put to the vote. */
  private Optional<AnswerVotes.Quorum> collect(Committee committee) {
    votes.values().removeIf(each -> each.epoch() != committee.epoch());
    for (AnswerProposals.Accepted each : proposals.accepted()) {
      AnswerVotes round =
          votes.computeIfAbsent(
              each.proposal(),
              _ -> new AnswerVotes(committee, context.routers().domain(asked), each));
      Optional<AnswerVotes.Quorum> quorum = round.quorum(audits.chain().removedKeys());
      if (quorum.isPresent()) {
        return quorum;
      }
      round.ask(node::askMember, audits.executor());
    }
    return Optional.empty();
  }

  /** The votes go on, because a peer may come back, but other questions no longer wait for them. */
  private void giveUpVotes() {
    question.stopAwaitingPeers();
    // Early on, a peer may simply not have seen the question.
    if (!question.awaitsProvider() && votes.values().stream().anyMatch(AnswerVotes::isUnserved)) {
      context.unpaid().quorumMissing(asked.question());
    }
  }

  private boolean deliverInTurn(Committee committee, AnswerVotes.Quorum quorum) {
    Instant found = quorumFound.orElseGet(question::now);
    quorumFound = Optional.of(found);
    if (question.now().isBefore(found.plus(waitForTurn(committee)))) {
      return false;
    }
    node.transactions().deliver(asked, quorum);
    return true;
  }

  /**
   * The question's id decides which oracle goes first, so that one transaction is usually enough.
   */
  private Duration waitForTurn(Committee committee) {
    int place =
        (committee.indexOf(audits.key().address()) + Byte.toUnsignedInt(asked.id().toArray()[0]))
            % committee.n();
    return Duration.ofSeconds(
        place * Math.max(TURN_MIN_S, TURN_BLOCKS * audits.view().deadlines().blockS()));
  }

  private boolean refund() {
    if (triedRefund) {
      return false;
    }
    triedRefund = true;
    node.transactions().refund(asked);
    return true;
  }
}
