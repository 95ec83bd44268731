package network.assay.coordinator.client.proxy;

import java.util.Set;
import java.util.function.Consumer;
import network.assay.oracle.inference.chat.request.internal.LimitFields;
import network.assay.oracle.inference.chat.request.internal.ThinkingBudget;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** One HTTP request to the proxy, with the means to buy answers and to reply. */
public interface ApiCall {
  /** The most messages, tools or content parts in one list. */
  int ITEMS_MAX = 4096;

  /** The body, which is a JSON object. */
  Fields request();

  /**
   * Buys a chat completion, and returns it whole. If the request streams, {@code chunks} receives
   * its chunks first.
   */
  ObjectNode chat(ObjectNode request, Consumer<ObjectNode> chunks);

  /** Counts the prompt of a chat request, free of charge. */
  long inputTokens(ObjectNode request);

  /** Warns that a part of the request has no effect. */
  void ignore(String field);

  /** Sends a server-sent event. The name may be empty. */
  void event(String name, String data);

  /** Sets what another thread runs whenever the stream has had no event for minutes. */
  default void onSilence(Runnable sendEvent) {}

  /** Sends the whole response. */
  void json(JsonNode body);

  /** Whether the status has been sent, so that an error can only be an event. */
  boolean hasStarted();

  default boolean streams() {
    return request().get("stream").flag(false);
  }

  /**
   * Starts a chat request with the fields that mean the same in both APIs, and with all limits.
   * Warns of those that are not translated either.
   */
  default ObjectNode startChat(Set<String> same, Set<String> translated) {
    ObjectNode chat = JsonNodeFactory.instance.objectNode();
    request()
        .node()
        .forEachEntry((name, value) -> {
          boolean isLimit = LimitFields.includes(name) || LimitFields.OF_CHAT.contains(name);
          if (same.contains(name) || (isLimit && !translated.contains(name))) {
            chat.set(name, value);
          } else if (!translated.contains(name) && !value.isNull()) {
            ignore(name);
          }
        });
    // A budget also holds in the spelling of another API.
    ThinkingBudget.of(request())
        .ifPresent(budget -> chat.put(ThinkingBudget.FIELD, budget.tokens()));
    return chat;
  }
}
