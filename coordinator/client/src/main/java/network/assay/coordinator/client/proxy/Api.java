package network.assay.coordinator.client.proxy;

import java.util.Locale;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A route of the proxy. */
public interface Api {
  /** Replies to the call, or throws {@link RequestRefused}. */
  void serve(ApiCall call);

  /**
   * The body of an error. A stream ends with it as an event, named by its {@code type} if it has
   * one.
   */
  default ObjectNode error(RequestRefused refused) {
    return openAiError(refused);
  }

  /** An error with Assay's own code. */
  static ObjectNode assayError(RequestRefused refused) {
    ObjectNode error = refused.toJson();
    if (refused.code().equals("insufficient_quota")) {
      error.put("type", refused.code());
    }
    return JsonNodeFactory.instance.objectNode().set("error", error);
  }

  /** An error with its code in lower case, as OpenAI has them. */
  static ObjectNode openAiError(RequestRefused refused) {
    ObjectNode body = assayError(refused);
    body.withObjectProperty("error")
        .put(
            "code",
            isOverflow(refused)
                ? RequestRefused.OPENAI_TOO_LONG
                : refused.code().toLowerCase(Locale.ROOT));
    return body;
  }

  /** Whether the client should shorten its conversation. */
  static boolean isOverflow(RequestRefused refused) {
    return refused.code().equals(RequestRefused.TOO_LONG)
        || (refused.code().equals(RequestRefused.TOO_COSTLY) && refused.param().equals("messages"));
  }
}
