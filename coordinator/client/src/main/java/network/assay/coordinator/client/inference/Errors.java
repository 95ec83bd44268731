package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Set;
import network.assay.contracts.service.Amounts;
import network.assay.oracle.inference.workload.RequestRefused;

/** The errors that the client raises itself, and the codes that it acts on. */
final class Errors {
  /** OpenAI's code for a spent budget. */
  static final String INSUFFICIENT_QUOTA = "insufficient_quota";

  static final String INSUFFICIENT_FUNDS = "INSUFFICIENT_FUNDS";
  static final String INVALID_RESPONSE = "INVALID_RESPONSE";
  static final String DEVICE_UNAVAILABLE = "DEVICE_UNAVAILABLE";
  static final String COORDINATOR_UNREACHABLE = "COORDINATOR_UNREACHABLE";

  static final String DEVICE_SILENT = "DEVICE_SILENT";

  static final String OUTCOME_UNKNOWN = "OUTCOME_UNKNOWN";

  private static final String DATABASE_UNAVAILABLE = "DATABASE_UNAVAILABLE";

  static final String WAKE_FAILED = "WAKE_FAILED";

  static final String NO_OFFER = "NO_OFFER";

  static final String AMOUNT_TOO_LOW = "AMOUNT_TOO_LOW";
  static final String REQUEST_EXPIRED = "REQUEST_EXPIRED";

  /** After these, the request's maximum stays reserved until its receipt arrives. */
  static final Set<String> MAY_BE_CHARGED =
      Set.of(
          COORDINATOR_UNREACHABLE,
          DATABASE_UNAVAILABLE,
          INVALID_RESPONSE,
          DEVICE_SILENT,
          OUTCOME_UNKNOWN);

  /** After these, another session with the same device can serve the request. */
  static final Set<String> SESSION_OVER =
      Set.of("SESSION_EXHAUSTED", "SESSION_ENDED", "SESSION_UNKNOWN", "PRICE_TOO_LOW");

  /** The request could cost more than its signed maximum or the rest of its session. */
  static final Set<String> TOO_EXPENSIVE = Set.of("SESSION_EXHAUSTED", AMOUNT_TOO_LOW);

  static final Set<String> NO_MONEY = Set.of(INSUFFICIENT_QUOTA, INSUFFICIENT_FUNDS);

  private Errors() {}

  /** Whether the coordinator, or its database, is restarting or failing over. */
  static boolean isOutage(RequestRefused refused) {
    return Set.of(COORDINATOR_UNREACHABLE, DATABASE_UNAVAILABLE).contains(refused.code());
  }

  /** Whether the same call should succeed later. */
  static boolean isOverload(RequestRefused refused) {
    return refused.status() == 429
        || refused.status() == 408
        || Set.of("OVERLOADED", "SESSION_OPENING", "TOO_MANY_REFUSALS").contains(refused.code());
  }

  static RequestRefused afterWaiting(RequestRefused cause, Duration limit) {
    return new RequestRefused(
        cause.status(),
        cause.code(),
        cause.param(),
        "%s A request waits at most %d minutes.".formatted(cause.getMessage(), limit.toMinutes()));
  }

  static RequestRefused insufficientFunds(BigInteger left, BigInteger needed) {
    return new RequestRefused(
        409,
        INSUFFICIENT_FUNDS,
        "",
        "The wallet and its open sessions have %s, but this request needs %s. Refill the wallet, or ask for fewer tokens. On a test network, assay wallet faucet gets dollars."
            .formatted(Amounts.dollars(left), Amounts.dollars(needed)));
  }

  static boolean endsSession(RequestRefused refused) {
    return SESSION_OVER.contains(refused.code())
        || refused.code().equals(DEVICE_UNAVAILABLE)
        || refused.code().equals(INVALID_RESPONSE);
  }

  /** A device chooses its own codes, so every status that does not blame the request counts. */
  static boolean isDevicesFault(RequestRefused refused) {
    return endsSession(refused)
        || refused.code().equals("PROMPT_REFUSED")
        || ((refused.status() > 500 || refused.status() == 429)
            && !Set.of(
                    COORDINATOR_UNREACHABLE,
                    "STOPPING",
                    "CHAIN_UNAVAILABLE",
                    DATABASE_UNAVAILABLE,
                    "SESSION_OPENING",
                    "OVERLOADED",
                    "RATE_LIMITED")
                .contains(refused.code()));
  }

  /** The status is 402, because several OpenAI clients retry every 429. */
  static RequestRefused insufficientQuota(BigInteger left, BigInteger needed, BigInteger held) {
    String returning =
        held.signum() > 0
            ? " Another %s is held for requests of unknown cost, and returns as their sessions are settled."
                .formatted(Amounts.dollars(held))
            : "";
    return new RequestRefused(
        402,
        INSUFFICIENT_QUOTA,
        "",
        "The budget has %s left, but this request needs %s.%s Ask for fewer tokens, or start the proxy again with a new --budget."
            .formatted(Amounts.dollars(left), Amounts.dollars(needed), returning));
  }

  static RequestRefused budgetBelow(BigInteger depositMin) {
    return new RequestRefused(
        402,
        INSUFFICIENT_QUOTA,
        "",
        "This coordinator opens no session below %s. Start the proxy with a larger --budget."
            .formatted(Amounts.dollars(depositMin)));
  }

  static RequestRefused earlierPriceIsOver() {
    return new RequestRefused(
        503,
        NO_OFFER,
        "model",
        "An offer now costs more than --max-price or provider.max_price, and its session at the"
            + " earlier price has ended or cannot pay for this request.");
  }

  static RequestRefused invalidResponse(String problem) {
    return new RequestRefused(502, INVALID_RESPONSE, "", "The response was rejected. " + problem);
  }

  static RequestRefused modelNotFound(String message) {
    return new RequestRefused(404, "model_not_found", "model", message);
  }

  static RequestRefused stopping() {
    return new RequestRefused(503, "STOPPING", "", "The client is shutting down.");
  }
}
