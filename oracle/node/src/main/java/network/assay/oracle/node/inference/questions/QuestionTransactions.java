package network.assay.oracle.node.inference.questions;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.oracle.node.inference.market.AuditContext;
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

  private final QuestionContext questions;
  private final AuditContext context;
  private final Routers routers;
  private final SpareGas gas;
  private final Map<Ration, Long> refunds = new HashMap<>();
  private long day;

  /** Anyone can cause refunds by naming an unknown model, so those have a ration of their own. */
  private record Ration(boolean isSecondRouter, boolean hasModel) {}

  QuestionTransactions(QuestionContext questions) {
    this.questions = questions;
    this.context = questions.audits();
    this.routers = questions.routers();
    this.gas = new SpareGas(routers::hasSpareGas);
  }

  void deliver(AnswerCalls.Asked asked, AnswerVotes.Quorum quorum) {
    gas.spend(asked.callbackGas(), () -> deliverIfOpen(asked, quorum));
  }

  private void deliverIfOpen(AnswerCalls.Asked asked, AnswerVotes.Quorum quorum) {
    if (routers.isOpen(asked)) {
      routers.deliver(asked, quorum.answer(), quorum.signatures());
      context.metrics().count("answers_delivered");
      LOG.info("Delivered the answer to question {}: {}.", asked.id(), quorum.answer().status());
    }
  }

  void refund(AnswerCalls.Asked asked) {
    var ration = new Ration(asked.question().rule().isSecondRouter(), questions.hasModel(asked));
    long callbackGas = ration.isSecondRouter() ? asked.callbackGas() : 0;
    gas.spend(
        callbackGas,
        () -> {
          if (routers.isOpen(asked) && take(ration, 1 + Math.ceilDiv(callbackGas, REFUND_GAS))) {
            routers.refund(asked);
          }
        });
  }

  private synchronized boolean take(Ration ration, long count) {
    long today = TimeUnit.SECONDS.toDays(context.view().nowS());
    if (today != day) {
      day = today;
      refunds.clear();
    }
    long used = refunds.getOrDefault(ration, 0L) + count;
    if (used > REFUNDS_A_DAY_MAX) {
      return false;
    }
    refunds.put(ration, used);
    return true;
  }
}
