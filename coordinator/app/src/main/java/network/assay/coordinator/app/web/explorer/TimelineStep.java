package network.assay.coordinator.app.web.explorer;

import java.util.List;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.ResponseFailed;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowCommitted;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowFees;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowReleased;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.coordinator.app.explorer.MarketEvent;
import network.assay.coordinator.app.figures.MarketEventKind;
import network.assay.coordinator.app.web.PageFormats;
import org.jspecify.annotations.Nullable;

/**
 * One row of a timeline.
 *
 * @param atS null if the time is not known
 * @param event null if the step left no trace on chain
 * @param source who vouches for a step without an event
 */
public record TimelineStep(
    @Nullable Long atS, String text, @Nullable MarketEvent event, String source) {
  static TimelineStep offChain(@Nullable Long atS, String text, String source) {
    return new TimelineStep(atS, text, null, source);
  }

  static List<TimelineStep> of(List<MarketEvent> events) {
    return events.stream()
        .map(event -> new TimelineStep(event.atS(), text(event), event, ""))
        .toList();
  }

  /** The chain has one kind of failure for two causes. Only a receipt's ratio tells them apart. */
  TimelineStep asLessPrecise() {
    if (event == null
        || event.kind() != MarketEventKind.RESPONSE_FAILED
        || event.as(ResponseFailed.TYPE).kind() != AuditFailure.UNJUDGED) {
      return this;
    }
    String refunded =
        "The response was refunded with %s, because it was less precise than its tier promises. There is no penalty for this response."
            .formatted(Units.dollars(event.refund()));
    return new TimelineStep(atS, refunded, event, source);
  }

  private static String text(MarketEvent event) {
    String amount = Units.dollars(event.amount());
    String refund = Units.dollars(event.refund());
    return switch (event.kind()) {
      case SESSION_OPENED -> "The consumer put %s into a session's escrow.".formatted(amount);
      case SPARE_ADDED -> "The consumer added %s for a failover.".formatted(amount);
      case SPARE_MOVED -> "%s moved to a session with another device.".formatted(amount);
      case SESSION_CHARGED -> "The window took %s from the session.".formatted(amount);
      case SESSION_SETTLED ->
          "The device signed the session's total, and %s returned to the wallet.".formatted(refund);
      case SESSION_CLOSED -> "The session closed, and %s returned to the wallet.".formatted(refund);
      case WINDOW_COMMITTED -> committed(event.as(WindowCommitted.TYPE));
      case RESPONSE_FAILED -> failed(event.as(ResponseFailed.TYPE));
      case AUDIT_FEES_BURNED -> "%s of audit fees was burned.".formatted(amount);
      case CHARGE_REFUNDED -> "The governor refunded %s to a consumer.".formatted(refund);
      case WINDOW_CLEARED ->
          "The audits are finished. The window's pay is %s after refunds.".formatted(amount);
      case WINDOW_RELEASED -> released(event.as(WindowReleased.TYPE));
      case WINDOW_FEES -> fees(event.as(WindowFees.TYPE));
      case BOND_SLASHED ->
          "The device signed two responses to one request, and its provider lost %s of its bond."
              .formatted(amount);
      case DEBT_TAKEN_FROM_BOND ->
          "%s of unpaid penalties was taken from the provider's bond.".formatted(amount);
      case ORACLE_FEES_PAID -> "An oracle was paid %s in fees.".formatted(amount);
    };
  }

  private static String committed(WindowCommitted window) {
    return "The device claimed %s for a window of %s. The pay is held until at least %s."
        .formatted(
            Units.dollars(window.pay()),
            PageFormats.count(window.count(), "response"),
            PageFormats.at(window.holdUntil()));
  }

  private static String failed(ResponseFailed failure) {
    return "A response was refunded with %s, and cost its provider %s: %s."
        .formatted(
            Units.dollars(failure.refund()),
            Units.dollars(failure.forfeit()),
            AuditFailure.reason(failure.kind()));
  }

  private static String released(WindowReleased window) {
    String debt =
        window.burned().signum() == 0
            ? ""
            : " %s paid the provider's penalties.".formatted(Units.dollars(window.burned()));
    return "The provider got %s for the window, and the network %s.%s"
        .formatted(Units.dollars(window.paid()), Units.dollars(window.fee()), debt);
  }

  private static String fees(WindowFees fees) {
    return "The oracles got %s, and the coordinator %s."
        .formatted(Units.dollars(fees.oracleFee()), Units.dollars(fees.coordinatorFee()));
  }
}
