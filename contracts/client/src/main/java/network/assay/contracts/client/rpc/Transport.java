package network.assay.contracts.client.rpc;

import java.io.IOException;
import java.time.Duration;
import tools.jackson.databind.JsonNode;

/** Carries JSON-RPC messages to one endpoint, with bounds on time and size. */
interface Transport extends AutoCloseable {
  JsonNode exchange(JsonNode request) throws IOException;

  @Override
  void close();

  /** The response is larger than the configured bound. */
  final class TooLarge extends IOException {
    TooLarge(int bytesMax) {
      super("answer larger than " + bytesMax + " bytes");
    }
  }

  /** An HTTP status that reports a failure. */
  final class HttpFailure extends IOException {
    private final int status;
    private final Duration retryAfter;
    private final String detail;

    /**
     * @param retryAfter zero without that header
     * @param detail the message of a JSON-RPC error in the body, or empty
     */
    HttpFailure(int status, Duration retryAfter, String detail) {
      super("HTTP status " + status + (detail.isEmpty() ? "" : ": " + detail) + advice(status));
      this.status = status;
      this.retryAfter = retryAfter;
      this.detail = detail;
    }

    private static String advice(int status) {
      return status == 405 ? ". Check that this URL is the chain's JSON-RPC endpoint" : "";
    }

    Duration retryAfter() {
      return retryAfter;
    }

    /** Status 402 is how some providers report a used-up daily quota. */
    boolean isRateLimit() {
      return status == 429 || status == 402 || retryAfter.isPositive();
    }

    /** Whether a smaller request might succeed. */
    boolean refusesRequest() {
      return !isRateLimit() && (status == 413 || !detail.isEmpty());
    }
  }
}
