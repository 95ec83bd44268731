package network.assay.oracle.inference.chat.request.internal;

import java.util.List;
import java.util.OptionalLong;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The limit on a reasoning trace, as OpenRouter, Anthropic and vLLM spell it.
 *
 * <p>A signed request has one limit, for the trace and the answer together, so a budget lowers that
 * limit. Ending a stream at the budget would not hold it: a delta is not a token, a checkpoint need
 * not stream its trace, and a device is paid until it notices the end.
 */
public final class ThinkingBudget {
  /** The spelling of vLLM, which does not switch thinking on. */
  public static final String FIELD = "thinking_token_budget";

  private static final long UNLIMITED = -1;

  private ThinkingBudget() {}

  /** The lowest budget that a request states. Refuses a malformed one. */
  public static OptionalLong of(Fields request) {
    return List.of(
            request.get("reasoning").get("max_tokens"),
            request.get("thinking").get("budget_tokens"),
            request.get(FIELD))
        .stream()
        .filter(budget -> !budget.isAbsent())
        .mapToLong(budget -> budget.integer(UNLIMITED, Integer.MAX_VALUE))
        .filter(tokens -> tokens != UNLIMITED)
        .min();
  }

  /** Lowers the request's token limit to the budget. The lowest of a request's limits holds. */
  public static void enforce(ObjectNode request, long tokens) {
    String name =
        request.hasNonNull("max_completion_tokens") ? "max_completion_tokens" : "max_tokens";
    Fields limit = new Fields(request, "").get(name);
    if (limit.isAbsent() || limit.integer(1, Integer.MAX_VALUE) > tokens) {
      request.put(name, tokens);
    }
  }

  /**
   * Removes the budgets of a request to a model that writes no trace. They hold anyway, and must
   * not shorten the answer.
   */
  public static byte[] remove(byte[] body) {
    JsonNode tree;
    try {
      tree = JsonMapper.shared().readTree(body);
    } catch (JacksonException _) {
      // The request's parser names the fault.
      return body;
    }
    if (!(tree instanceof ObjectNode request) || of(new Fields(request, "")).isEmpty()) {
      return body;
    }
    if (request.get("reasoning") instanceof ObjectNode reasoning) {
      reasoning.remove("max_tokens");
    }
    if (request.get("thinking") instanceof ObjectNode thinking) {
      thinking.remove("budget_tokens");
    }
    request.remove(FIELD);
    return JsonMapper.shared().writeValueAsBytes(request);
  }
}
