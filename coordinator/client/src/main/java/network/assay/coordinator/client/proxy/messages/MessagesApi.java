package network.assay.coordinator.client.proxy.messages;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.proxy.ApiCall;
import network.assay.coordinator.client.proxy.Blocks;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The routes of Anthropic's Messages API. */
public enum MessagesApi implements Api {
  CREATE,
  COUNT_TOKENS;

  private static final Pattern SIZES =
      Pattern.compile("length is (\\d+) tokens, but the messages have (\\d+) tokens");

  @Override
  public void serve(ApiCall call) {
    ObjectNode chat = MessagesRequest.toChat(call);
    if (this == COUNT_TOKENS) {
      call.json(chat.objectNode().put("input_tokens", call.inputTokens(chat)));
      return;
    }
    chat.put("max_tokens", call.request().get("max_tokens").integer(1, Integer.MAX_VALUE));
    MessageWriter writer = new MessageWriter(call, chat);
    call.onSilence(() -> call.event("ping", "{\"type\":\"ping\"}"));
    writer.finish(Blocks.buy(call, chat, writer));
  }

  @Override
  public ObjectNode error(RequestRefused refused) {
    ObjectNode body =
        JsonNodeFactory.instance.objectNode().put("type", "error").putNull("request_id");
    body.putObject("error")
        .put("message", message(refused))
        .put(
            "type",
            switch (refused.status()) {
              case 401 -> "authentication_error";
              case 402 -> "billing_error";
              case 403 -> "permission_error";
              case 404 -> "not_found_error";
              case 413 -> "request_too_large";
              case 429 -> "rate_limit_error";
              case 503 -> "overloaded_error";
              default -> refused.status() < 500 ? "invalid_request_error" : "api_error";
            });
    return body;
  }

  /** Anthropic has no code for an overflow. Its clients read this wording. */
  private static String message(RequestRefused refused) {
    String message = String.valueOf(refused.getMessage());
    Matcher sizes = SIZES.matcher(message);
    return !Api.isOverflow(refused)
        ? message
        : "prompt is too long: "
            + (sizes.find()
                ? sizes.group(2) + " tokens > " + sizes.group(1) + " maximum"
                : message);
  }
}
