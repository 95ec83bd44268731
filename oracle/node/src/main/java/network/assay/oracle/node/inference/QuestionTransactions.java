package network.assay.oracle.node.inference;

import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.answers.AnswerCalls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends answers and refunds. Callbacks can be large, so both stop before they use the gas that
 * audits and jobs need. Thread-safe.
 */
final class QuestionTransactions {
  private static final Logger LOG = LoggerFactory.getLogger(QuestionTransactions.class);

  /** Nobody pays for a refund's gas. Beyond this ration, the asker has to send it. */
  private static final int REFUNDS_A_DAY_MAX = 50;

  /** The second router calls the receiver after a refund. So much of that counts as another one. */
  private static final long REFUND_GAS = 100_000;

  private final AuditContext context;
  private final Routers routers;
  private long day;
  private long refunds;

  QuestionTransactions(AuditContext context, Routers routers) {
    this.context = context;
    this.routers = routers;
  }

  void deliver(AnswerCalls.Asked asked, AnswerVotes.Quorum quorum) {
    if (context.market().hasSpareGas() && routers.isOpen(asked)) {
      routers.deliver(asked, quorum.answer(), quorum.signatures());
      context.metrics().count("answers_delivered");
      LOG.info("Delivered the answer to question {}: {}.", asked.id(), quorum.answer().status());
    }
  }

  void refund(AnswerCalls.Asked asked) {
    long callbackGas = asked.question().rule().isSecondRouter() ? asked.callbackGas() : 0;
    if (context.market().hasSpareGas()
        && routers.isOpen(asked)
        && takeRefunds(1 + Math.ceilDiv(callbackGas, REFUND_GAS))) {
      routers.refund(asked);
    }
  }

  private synchronized boolean takeRefunds(long count) {
    long today = TimeUnit.SECONDS.toDays(context.view().nowS());
    if (today != day) {
      day = today;
      refunds = 0;
    }
    if (refunds + count > REFUNDS_A_DAY_MAX) {
      return false;
    }
    refunds += count;
    return true;
  }
}
