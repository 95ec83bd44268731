package network.assay.oracle.node.inference.questions;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.node.inference.market.AuditContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the second router which loaded models this oracle cannot answer with. The router refuses
 * their questions before payment once no quorum is left. Thread-safe.
 */
final class DeclinedModels {
  private static final Logger LOG = LoggerFactory.getLogger(DeclinedModels.class);
  private static final long RETRY_S = 60;

  /** A statement from before a restart, or from the other node of a pair, can be mined late. */
  private static final long RECHECK_S = 600;

  private final AuditContext context;
  private final Routers routers;
  private final Map<Bytes32, Statement> onChain = new ConcurrentHashMap<>();
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile long notBeforeS;

  private record Statement(long epoch, long period, boolean isDeclined) {}

  DeclinedModels(AuditContext context, Routers routers) {
    this.context = context;
    this.routers = routers;
  }

  /** Does not wait. */
  void onBlock() {
    if (routers.hasSecond() && running.compareAndSet(false, true)) {
      context.executor().execute(this::run);
    }
  }

  private void run() {
    try {
      long epoch = context.chain().currentEpoch();
      if (context.view().nowS() >= notBeforeS && context.isSeated(epoch)) {
        context.auditors().loaded().forEach(model -> update(epoch, model));
      }
    } catch (RuntimeException e) {
      LOG.debug("The committee cannot be read: {}", e.getMessage());
    } finally {
      running.set(false);
    }
  }

  private void update(long epoch, Bytes32 model) {
    long period = context.view().nowS() / RECHECK_S;
    context
        .auditors()
        .find(model)
        .map(auditor -> new Statement(epoch, period, !auditor.answersQuestions()))
        .filter(wanted -> !wanted.equals(onChain.get(model)))
        .ifPresent(wanted -> publish(model, wanted));
  }

  private void publish(Bytes32 model, Statement wanted) {
    try {
      routers.setDeclined(context.key(), wanted.epoch(), model, wanted.isDeclined());
      onChain.put(model, wanted);
    } catch (RuntimeException e) {
      notBeforeS = context.view().nowS() + RETRY_S;
      LOG.warn(
          "Could not tell the router whether this oracle answers questions with model {}, and will try again: {}",
          model,
          e.getMessage());
    }
  }
}
