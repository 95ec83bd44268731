package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.client.governance.Units;
import network.assay.coordinator.client.hosting.internal.ApiPaths;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.proxy.Choices;
import network.assay.coordinator.client.proxy.completions.CompletionsApi;
import network.assay.coordinator.client.proxy.internal.OpenRouterForms;
import network.assay.coordinator.client.proxy.internal.Pages;
import network.assay.coordinator.client.proxy.messages.MessagesApi;
import network.assay.coordinator.client.proxy.responses.ResponseStore;
import network.assay.coordinator.client.proxy.responses.ResponsesApi;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The proxy's routes. A new API is one package under {@code proxy}, and one entry here. */
final class ProxyRoutes {
  private static final String MODELS = "/v1/models";
  private static final String RESPONSES = "/v1/responses";
  private static final Pattern STORED_RESPONSE =
      Pattern.compile(RESPONSES + "/([^/]+)(/input_items)?");

  /** What every chat offer takes, whatever the version of its rules. */
  private static final List<String> CHAT_PARAMETERS =
      List.of(
          "max_tokens",
          "temperature",
          "top_p",
          "seed",
          "stop",
          "tools",
          "tool_choice",
          "parallel_tool_calls",
          "response_format",
          "structured_outputs");

  /** What answers a request, and how its errors look. */
  record Route(Consumer<ProxyCall> action, Function<RequestRefused, ObjectNode> error) {
    static Route of(Api api) {
      return new Route(api::serve, api::error);
    }

    /** The routes of release 0.2.0 keep Assay's error codes. */
    static Route released(Consumer<ProxyCall> action) {
      return new Route(action, Api::assayError);
    }

    /** Ends the reply with an error, in the form that the path's clients read. */
    void fail(Reply reply, String rawPath, RequestRefused refused) {
      ObjectNode body = error.apply(refused);
      if (ApiPaths.isOpenRouters(rawPath)) {
        body = OpenRouterForms.withNumericCode(body, refused.status());
        if (reply.hasStarted() && ApiPaths.normalise(rawPath).equals(ProxyCall.CHAT)) {
          body = OpenRouterForms.asChunk(body);
        }
      }
      reply.error(refused.status(), body);
    }
  }

  private final ResponseStore responses;
  private final AccountRoutes account;
  private final OfferSelector selector;
  private final boolean isHosted;
  private final Map<String, Route> posts = new TreeMap<>();
  private final Map<String, Api> chatApis = new HashMap<>();

  ProxyRoutes(InferenceClient client, ResponseStore responses, String key) {
    this.account = new AccountRoutes(client, key);
    this.selector = client.selector();
    this.responses = responses;
    this.isHosted = client.isHosted();
    client.routes().forEach(route -> posts.put(route, Route.released(call -> call.forward(route))));
    if (posts.containsKey(ProxyCall.CHAT)) {
      ResponsesApi responsesApi = new ResponsesApi(responses);
      chatApis.put("/v1/completions", new CompletionsApi());
      chatApis.put(RESPONSES, responsesApi);
      chatApis.forEach((path, api) -> posts.put(path, Route.of(api)));
      chatApis.put(ProxyCall.CHAT, Choices::serveChat);
      posts.put(RESPONSES + "/input_tokens", Route.of(responsesApi::countTokens));
      posts.put("/v1/messages", Route.of(MessagesApi.CREATE));
      posts.put("/v1/messages/count_tokens", Route.of(MessagesApi.COUNT_TOKENS));
    }
  }

  /** OpenAI's APIs that buy chat completions, by path. A batch can use each. */
  Map<String, Api> chatApis() {
    return chatApis;
  }

  static boolean takesImages(String path) {
    return path.equals(ProxyCall.CHAT)
        || path.startsWith(RESPONSES)
        || path.startsWith("/v1/messages");
  }

  /**
   * Finds the route of a request.
   *
   * @param rawPath as the client sent it
   */
  Route find(String method, String rawPath, Map<String, String> query) {
    String path = ApiPaths.normalise(rawPath);
    Route post = method.equals("POST") ? posts.get(path) : null;
    if (post != null) {
      return post;
    }
    if (method.equals("GET") && path.equals(MODELS)) {
      return Route.released(call -> call.json(listModels()));
    }
    if (method.equals("GET") && path.equals("/v1/generation")) {
      return Route.released(call -> call.json(account.generation(query.getOrDefault("id", ""))));
    }
    if (method.equals("GET") && path.startsWith(MODELS + "/")) {
      return Route.released(call -> call.json(model(path.substring(MODELS.length() + 1))));
    }
    if (method.equals("GET") && path.equals("/v1/usage") && !isHosted) {
      return Route.released(call -> call.page(account.usagePage()));
    }
    if (method.equals("GET") && (path.equals("/v1/key") || path.equals("/v1/auth/key"))) {
      return Route.released(call ->
          call.json(
              ApiPaths.isOpenRouters(rawPath)
                  ? account.describeKeyWithPeriods()
                  : account.describeKey()));
    }
    if (method.equals("GET") && path.equals("/v1/credits")) {
      return Route.released(call -> call.json(account.credits()));
    }
    Matcher stored = STORED_RESPONSE.matcher(path);
    if (stored.matches()
        && (method.equals("GET") || (method.equals("DELETE") && stored.group(2) == null))) {
      return Route.of(call -> call.json(stored(method, stored, query)));
    }
    return Route.released(_ -> {
      throw new RequestRefused(404, "unknown_url", "", notServed(method + " " + rawPath));
    });
  }

  private String notServed(String request) {
    String text =
        isHosted
            ? "A hosted key does not serve %s. It serves GET %s, and POST %s. Files, batches and fine-tuning need assay proxy."
            : "The proxy does not serve %s. It serves GET %s, POST %s, and /v1/files, /v1/batches and /v1/fine_tuning/jobs.";
    return text.formatted(request, MODELS, String.join(", ", posts.keySet()));
  }

  private JsonNode stored(String method, Matcher path, Map<String, String> query) {
    String id = path.group(1);
    if (path.group(2) != null) {
      return Pages.of(responses.inputItems(id), query, Pages.USUAL_LIMIT);
    }
    return method.equals("GET") ? responses.get(id) : responses.delete(id);
  }

  private ObjectNode listModels() {
    ObjectNode list =
        MarketApi.JSON.createObjectNode().put("object", "list").put("has_more", false);
    list.putArray("data").addAll(models(account.offers()).values());
    return OpenRouterForms.addToModels(list);
  }

  private ObjectNode model(String name) {
    List<ModelOffer> offers =
        account.offers().stream().filter(offer -> selector.means(name, offer)).toList();
    return models(offers).values().stream()
        .findFirst()
        .orElseThrow(() ->
            Errors.modelNotFound(
                "There is no acceptable offer for the model \""
                    + name
                    + "\"."
                    + OfferSelector.GPU_IN_USE
                    + OfferSelector.doctorHint(name)));
  }

  /**
   * Each model with the prices of its cheapest offer, and the longest context of any. A request
   * goes to a sleeping offer only if none is awake, so those come last.
   */
  private Map<String, ObjectNode> models(List<ModelOffer> offers) {
    Map<String, ObjectNode> models = new TreeMap<>();
    for (ModelOffer offer :
        offers.stream().sorted(Comparator.comparing(ModelOffer::isAsleep)).toList()) {
      ObjectNode model = models.computeIfAbsent(selector.nameOf(offer), id -> describe(id, offer));
      for (String field :
          List.of("context_length", "max_model_len", "context_window", "max_input_tokens")) {
        model.put(field, Math.max(model.path(field).asInt(0), offer.contextTokens()));
      }
    }
    return models;
  }

  private static ObjectNode describe(String id, ModelOffer offer) {
    ObjectNode model =
        MarketApi.JSON
            .createObjectNode()
            .put("id", id)
            .put("object", "model")
            .put("created", 0)
            .put("owned_by", "assay")
            .put("type", "model")
            .put("display_name", offer.name())
            .put("created_at", Instant.EPOCH.toString())
            .put("kind", offer.kind())
            .put("precision", offer.precision())
            .put("state", offer.isAsleep() ? "asleep" : "awake")
            .put("wakeS", offer.wakeS())
            .put("contextTokens", offer.contextTokens())
            .put("inputPrice", Long.toString(offer.prices().input()))
            .put(
                "outputPrice",
                Long.toString(ModelKind.of(offer.kind()).isChat() ? offer.prices().output() : 0));
    offer.cache().ifPresent(cache -> model.put("cachedPrice", Long.toString(cache.price())));
    if (!offer.surcharge().isNone()) {
      model.put("surchargePercent", offer.surcharge().percent());
    }
    boolean isChat = ModelKind.of(offer.kind()).isChat();
    ObjectNode pricing =
        model
            .put("name", offer.name())
            .putObject("pricing")
            .put("prompt", perToken(offer.totalPrices().input()))
            .put("completion", perToken(isChat ? offer.totalPrices().output() : 0))
            .put("request", "0");
    offer
        .cache()
        .ifPresent(cache ->
            pricing.put("input_cache_read", perToken(offer.surcharge().addedTo(cache.price()))));
    model.put("pricing_unit", "USD per token");
    OpenRouterForms.addToModel(model, ModelKind.of(offer.kind()), offer.model());
    model.set(
        "supported_parameters", MarketApi.JSON.valueToTree(isChat ? CHAT_PARAMETERS : List.of()));
    return model;
  }

  /** Converts base units for a million tokens into dollars for one. */
  private static String perToken(long price) {
    return Units.inDollars(BigInteger.valueOf(price))
        .movePointLeft(6)
        .stripTrailingZeros()
        .toPlainString();
  }
}
