package network.assay.coordinator.client.inference;

import java.util.function.Consumer;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * A request whose connection or whose device's link has failed. The device may have signed just
 * before, and a stream that has begun cannot be repeated, so the stored response is fetched first.
 */
record LostResponse(
    Purchase.Context client, Purchase purchase, Exchange exchange, RequestRefused cause) {
  static boolean mayBeStored(RequestRefused refused) {
    return Errors.isOutage(refused) || refused.code().equals(Errors.OUTCOME_UNKNOWN);
  }

  /** Throws the cause if no response is stored, or if the coordinator lacks the route. */
  InferenceReceipt recover(Consumer<String> onText) {
    var backoff = new Backoff(client.settings(), client.settings().restartWait);
    for (int failures = 1; ; failures++) {
      pause(backoff, failures);
      try {
        return exchange.run(client.api(), Market.Route.STORED, onText);
      } catch (RequestRefused refused) {
        if (!mayBeStored(refused) && !Errors.isOverload(refused)) {
          throw giveUp(refused);
        }
        if (refused.code().equals(Errors.OUTCOME_UNKNOWN) && backoff.isOver()) {
          purchase.retries().forbid();
          throw refused;
        }
      }
    }
  }

  private void pause(Backoff backoff, int failures) {
    purchase.caller().require();
    try {
      backoff.awaitCoordinator(failures, cause);
    } catch (RequestRefused timeIsUp) {
      purchase.retries().forbid();
      throw timeIsUp;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw cause;
    }
  }

  private RequestRefused giveUp(RequestRefused refused) {
    if (refused.code().equals(Errors.DEVICE_UNAVAILABLE)) {
      client.budget().refuse(exchange.reservation());
      client.receipts().release(exchange.id());
    }
    return Errors.MAY_BE_CHARGED.contains(refused.code()) ? refused : cause;
  }
}
