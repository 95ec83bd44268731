package network.assay.agent.app.inference;

import java.math.BigInteger;
import network.assay.contracts.client.governance.Units;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * The errors that tell a client what to do next; see "Session routes" in
 * docs/reference/inference-api.md.
 */
final class Refusals {
  private Refusals() {}

  static RequestRefused sessionUnknown() {
    return new RequestRefused(
        404, "SESSION_UNKNOWN", "", "This session is not open with this device.");
  }

  static RequestRefused sessionEnded(String message) {
    return new RequestRefused(409, "SESSION_ENDED", "", message + " Open another session.");
  }

  static RequestRefused sessionExhausted(BigInteger left, BigInteger needed) {
    return new RequestRefused(
        409,
        "SESSION_EXHAUSTED",
        "",
        "This request may cost %s, but the session has %s left. Open another session."
            .formatted(Units.dollars(needed), Units.dollars(left)));
  }

  static RequestRefused unavailable(String message) {
    return new RequestRefused(503, "DEVICE_UNAVAILABLE", "", message);
  }

  static RequestRefused cannotWake(String cause) {
    return new RequestRefused(
        503, "CANNOT_WAKE", "", "The device does not wake the model. " + cause);
  }

  static RequestRefused busy() {
    return busy("The device has no free slot.");
  }

  static RequestRefused busy(String cause) {
    return new RequestRefused(503, "BUSY", "", cause + " Try again shortly.");
  }

  static RequestRefused invalid(String code, String message) {
    return new RequestRefused(400, code, "", message);
  }
}
