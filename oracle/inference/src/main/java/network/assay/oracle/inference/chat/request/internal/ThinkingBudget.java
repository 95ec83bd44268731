package network.assay.oracle.inference.chat.request.internal;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Workload;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The limit on a reasoning trace, as OpenRouter, Anthropic and vLLM spell it. A signed request has
 * no such limit, so the buyer must hold it or refuse the request.
 *
 * @param field where the request states it
 */
public record ThinkingBudget(String field, long tokens) {
  /** The spelling of vLLM, which does not switch thinking on. */
  public static final String FIELD = "thinking_token_budget";

  private static final long UNLIMITED = -1;

  /** A budget this close to the token limit leaves no room for an answer after a cut trace. */
  private static final int MARGIN_TOKENS = 8;

  /** The lowest budget that a request states. Refuses a malformed one. */
  public static Optional<ThinkingBudget> of(Fields request) {
    return Stream.of(
            request.get("reasoning").get("max_tokens"),
            request.get("thinking").get("budget_tokens"),
            request.get(FIELD))
        .filter(given -> !given.isAbsent())
        .map(given -> new ThinkingBudget(given.path(), given.integer(UNLIMITED, Integer.MAX_VALUE)))
        .filter(budget -> budget.tokens != UNLIMITED)
        .min(Comparator.comparingLong(ThinkingBudget::tokens));
  }

  /**
   * The request's budget, if thinking is on and the token limit does not hold the budget anyway.
   *
   * @param given the request as the client wrote it
   * @param signed the same request after cleaning
   */
  public static Optional<ThinkingBudget> binding(JsonNode given, byte[] signed, Workload workload) {
    ModelKind kind = ModelKind.of(workload.kind());
    if (!kind.isChat()) {
      return Optional.empty();
    }
    return of(new Fields(given, ""))
        .filter(_ -> thinks(JsonMapper.shared().readTree(signed), kind))
        .filter(budget ->
            budget.tokens + MARGIN_TOKENS
                < workload.usageBound(signed).orElseThrow().outputTokens());
  }

  /** A converted model thinks only on request, and a checkpoint unless it is told not to. */
  private static boolean thinks(JsonNode signed, ModelKind kind) {
    if (!signed.hasNonNull("messages")) {
      return false;
    }
    boolean byEffort =
        signed
            .path("reasoning_effort")
            .stringValueOpt()
            .map(effort -> !effort.equals("none"))
            .orElse(kind.isUsedAsPublished());
    JsonNode switches = signed.path("chat_template_kwargs");
    return switches.path("enable_thinking").booleanValue(byEffort)
        || switches.path("thinking").booleanValue(byEffort);
  }

  /** Whether a model's manifest says how to tell a trace from an answer. Otherwise it has none. */
  public static boolean appliesTo(Manifest manifest) {
    String setting = manifest.modelKind().isUsedAsPublished() ? "reasoningParser" : "reasoning";
    return !manifest.settings().getOrDefault(setting, "").isEmpty();
  }

  /** Refuses a budget that can bind, for a buyer who cannot pay for a second response. */
  public static void refuseForOnePayment(
      byte[] given, byte[] signed, Workload workload, Manifest manifest) {
    if (!manifest.modelKind().isChat() || !appliesTo(manifest)) {
      return;
    }
    Optional<ThinkingBudget> budget =
        binding(JsonMapper.shared().readTree(given), signed, workload);
    if (budget.isPresent()) {
      throw budget
          .get()
          .refuse(
              "An x402 payment buys one response, and a cut trace needs a second one for the answer");
    }
  }

  /** The refusal of a request whose budget cannot be held. The reason has no final full stop. */
  public RequestRefused refuse(String reason) {
    return RequestRefused.invalid(
        field,
        "\"%s\" cannot be held. %s. Remove the budget or raise it to \"max_tokens\", which limits the trace and the answer together, or set it to 0 to switch thinking off."
            .formatted(field, reason));
  }
}
