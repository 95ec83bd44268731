package network.assay.oracle.inference.workload;

import java.util.regex.Pattern;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A request that is not served and not charged. The message is meant for the consumer. */
public final class RequestRefused extends RuntimeException {
  /** The code of a conversation that does not fit the context. */
  public static final String TOO_LONG = "CONTEXT_LENGTH_EXCEEDED";

  /** The code of a request that would keep an engine or a tokenizer busy for too long. */
  public static final String TOO_COSTLY = "REQUEST_TOO_COSTLY";

  /** The code of a request on which a renderer failed with a server error. */
  public static final String RENDERER_FAILED = "RENDERER_FAILED";

  /** Clients recognise an overflow by this code of OpenAI's, also inside a message. */
  public static final String OPENAI_TOO_LONG = "context_length_exceeded";

  private static final Pattern ONLY_SIZES =
      Pattern.compile(
          "This model's maximum context length is \\d+ tokens, but the messages have (more|\\d+ (tokens|characters))\\. Shorten them\\.");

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
        TOO_LONG,
        "messages",
        "This model's maximum context length is %d tokens, but the messages have %s. Shorten them."
            .formatted(contextTokens, size));
  }

  /** This refusal for readers who must not see the request. A message may quote it. */
  public RequestRefused withoutQuotes() {
    String message = String.valueOf(getMessage());
    return new RequestRefused(
        status(),
        code(),
        "",
        ONLY_SIZES.matcher(message).matches()
            ? message
            : "The device refused the sealed request (" + code() + ").");
  }

  /** A request beyond the bounds that all roles share. */
  public static RequestRefused tooCostly(String param, String message) {
    return new RequestRefused(400, TOO_COSTLY, param, message);
  }

  /** For a plain request to a model that is sold only with sealed prompts. */
  public static RequestRefused sealedOnly(String model) {
    return new RequestRefused(
        400,
        "SEALED_ONLY",
        "model",
        model
            + " is sold only with sealed prompts, and no oracle audits it. Buy it through assay proxy --sealed --attestation-policy FILE.");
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
    String message = String.valueOf(getMessage());
    boolean needsCode = code.equals(TOO_LONG) && !message.contains(OPENAI_TOO_LONG);
    return JsonNodeFactory.instance
        .objectNode()
        .put("message", needsCode ? message + " (" + OPENAI_TOO_LONG + ")" : message)
        .put("type", status < 500 ? "invalid_request_error" : "server_error")
        .put("param", param.isEmpty() ? null : param)
        .put("code", code);
  }
}
