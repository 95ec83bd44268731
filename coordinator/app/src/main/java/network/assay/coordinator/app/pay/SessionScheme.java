package network.assay.coordinator.app.pay;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.Requirements;
import org.springframework.http.ResponseEntity;

/** The payment scheme in which one escrow pays for many requests. */
public interface SessionScheme {
  /** Its terms for this work, if a device sells the work that way. */
  Optional<Requirements> price(Address payer, Work work);

  /**
   * Opens the session if the payment asks for that, and serves the request.
   *
   * @param beganNs when the check of the payment began
   */
  ResponseEntity<?> serve(
      PaymentPayload payload, Work work, PaidRequests.Answer answer, long beganNs);
}
