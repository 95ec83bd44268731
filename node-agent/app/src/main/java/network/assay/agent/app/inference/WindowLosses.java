package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.agent.app.inference.journal.ServedResponse;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out why a committed window pays less than its responses cost. One thread at a time. */
final class WindowLosses {
  private static final Logger LOG = LoggerFactory.getLogger(WindowLosses.class);

  private final Context context;
  private final AuditFailures failures;
  private final Bytes32 id;
  private final Bytes32 model;
  private @Nullable BigInteger explainedPay;
  private boolean chargesKnown;

  WindowLosses(Context context, AuditFailures failures, Bytes32 id, Bytes32 model) {
    this.context = context;
    this.failures = failures;
    this.id = id;
    this.model = model;
  }

  /** Every loss lowers the held pay, so the logs are searched only when that changes. */
  void explainPay(InferenceState.Window state) {
    if (explainedPay == null) {
      explainedPay = ServedResponse.pay(context.journal().responses(id));
      chargesKnown = explainedPay.equals(state.pay());
    }
    if (!explainedPay.equals(state.pay()) && outcome(state).isPresent()) {
      explainedPay = state.pay();
    }
  }

  /** Reports the window's losses. An endpoint that serves no logs must not hold up the pay. */
  Optional<Market.Outcome> outcome(InferenceState.Window state) {
    try {
      Market.Outcome outcome = context.market().outcome(id, state.committedAt());
      failures.forfeited(model, outcome.forfeits());
      if (!chargesKnown) {
        recordSkipped(state.committedAt());
        chargesKnown = true;
      }
      return Optional.of(outcome);
    } catch (RuntimeException e) {
      LOG.warn("The events of window {} cannot be read: {}", id, e.getMessage());
      return Optional.empty();
    }
  }

  private void recordSkipped(long committedAt) {
    Set<Bytes32> charged = context.market().chargedSessions(id, committedAt);
    List<ServedResponse> skipped =
        context.journal().responses(id).stream()
            .filter(served -> !charged.contains(served.response().session()))
            .toList();
    if (!skipped.isEmpty()) {
      context.journal().expired().add(skipped, committedAt);
      LOG.warn(
          "Window {} was committed too late to charge {}.",
          id,
          Units.dollars(ServedResponse.pay(skipped)));
    }
  }
}
