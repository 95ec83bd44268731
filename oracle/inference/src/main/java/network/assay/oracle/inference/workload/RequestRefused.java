package network.assay.oracle.inference.workload;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A request that is not served and not charged. The message is meant for the consumer. */
public final class RequestRefused extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;
  private final String param;

  /** Creates a refusal with an HTTP status; {@code param} names the field at fault, or is empty. */
  public RequestRefused(int status, String code, String param, String message) {
    super(message);
    this.status = status;
    this.code = code;
    this.param = param;
  }

  /** A request with a wrong or unsupported field. */
  public static RequestRefused invalid(String param, String message) {
    return new RequestRefused(400, "INVALID_REQUEST", param, message);
  }

  /** A conversation of this size, such as "9000 tokens", that does not fit the context. */
  public static RequestRefused tooLong(int contextTokens, String size) {
    return new RequestRefused(
        400,
        "CONTEXT_LENGTH_EXCEEDED",
        "messages",
        "This model's maximum context length is %d tokens, but the messages have %s. Shorten them."
            .formatted(contextTokens, size));
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  public String param() {
    return param;
  }

  /** The value of {@code error} in OpenAI's error responses. */
  public ObjectNode toJson() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("message", getMessage())
        .put("type", status < 500 ? "invalid_request_error" : "server_error")
        .put("param", param.isEmpty() ? null : param)
        .put("code", code);
  }
}
