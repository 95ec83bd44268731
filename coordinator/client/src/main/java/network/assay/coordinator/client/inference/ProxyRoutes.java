package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.proxy.Choices;
import network.assay.coordinator.client.proxy.completions.CompletionsApi;
import network.assay.coordinator.client.proxy.internal.Pages;
import network.assay.coordinator.client.proxy.messages.MessagesApi;
import network.assay.coordinator.client.proxy.responses.ResponseStore;
import network.assay.coordinator.client.proxy.responses.ResponsesApi;
import network.assay.coordinator.client.usage.internal.UsagePage;
import network.assay.coordinator.client.usage.internal.UsageReader;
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

  /** What answers a request, and how its errors look. */
  record Route(Consumer<ProxyCall> action, Function<RequestRefused, ObjectNode> error) {
    static Route of(Api api) {
      return new Route(api::serve, api::error);
    }

    /** The routes of release 0.2.0 keep Assay's error codes. */
    static Route released(Consumer<ProxyCall> action) {
      return new Route(action, Api::assayError);
    }
  }

  private final InferenceClient client;
  private final ResponseStore responses;
  private final Map<String, Route> posts = new TreeMap<>();
  private final Map<String, Api> chatApis = new HashMap<>();

  ProxyRoutes(InferenceClient client, ResponseStore responses) {
    this.client = client;
    this.responses = responses;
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

  /**
   * Clients differ in whether they add /v1 to the base URL, so it may be missing or doubled.
   * Cohere's add /v2.
   */
  static String normalise(String rawPath) {
    return "/v1/"
        + rawPath.replaceFirst("^/*(v1(/+|$)){0,2}(v2/(?=rerank))?", "").replaceAll("(?i)%2F", "/");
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
    String path = normalise(rawPath);
    Route post = method.equals("POST") ? posts.get(path) : null;
    if (post != null) {
      return post;
    }
    if (method.equals("GET") && path.equals(MODELS)) {
      return Route.released(call ->
          call.json(
              MarketApi.JSON
                  .createObjectNode()
                  .put("object", "list")
                  .put("has_more", false)
                  .set("data", MarketApi.JSON.createArrayNode().addAll(models().values()))));
    }
    if (method.equals("GET") && path.startsWith(MODELS + "/")) {
      return Route.released(call -> call.json(model(path.substring(MODELS.length() + 1))));
    }
    if (method.equals("GET") && path.equals("/v1/usage")) {
      return Route.released(call -> call.page(usagePage()));
    }
    Matcher stored = STORED_RESPONSE.matcher(path);
    if (stored.matches()
        && (method.equals("GET") || (method.equals("DELETE") && stored.group(2) == null))) {
      return Route.of(call -> call.json(stored(method, stored, query)));
    }
    return Route.released(_ -> {
      throw new RequestRefused(
          404,
          "unknown_url",
          "",
          "The proxy does not serve %s %s. It serves GET %s, POST %s, and /v1/files, /v1/batches and /v1/fine_tuning/jobs."
              .formatted(method, rawPath, MODELS, String.join(", ", posts.keySet())));
    });
  }

  private String usagePage() {
    InferenceClient.Builder settings = client.settings();
    LocalDate today = LocalDate.ofInstant(settings.clock.instant(), ZoneOffset.UTC);
    UsageReader reader = new UsageReader(today.minusDays(UsagePage.DAYS - 1));
    try {
      reader.addReceipts(client.receiptFolder());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    reader.addJobs(settings.coordinator, settings.wallet.address());
    return new UsagePage(reader.report(), today).html();
  }

  private JsonNode stored(String method, Matcher path, Map<String, String> query) {
    String id = path.group(1);
    if (path.group(2) != null) {
      return Pages.of(responses.inputItems(id), query, Pages.USUAL_LIMIT);
    }
    return method.equals("GET") ? responses.get(id) : responses.delete(id);
  }

  private ObjectNode model(String name) {
    return Optional.ofNullable(models().get(name))
        .orElseThrow(() ->
            Errors.modelNotFound(
                "There is no acceptable offer for the model \""
                    + name
                    + "\"."
                    + OfferSelector.doctorHint(name)));
  }

  /** Each model with the prices of its cheapest offer, and the longest context of any. */
  private Map<String, ObjectNode> models() {
    Map<String, ObjectNode> models = new TreeMap<>();
    for (ModelOffer offer : client.offers()) {
      ObjectNode model = models.computeIfAbsent(offer.name(), _ -> describe(offer));
      for (String field :
          List.of("context_length", "max_model_len", "context_window", "max_input_tokens")) {
        model.put(field, Math.max(model.path(field).asInt(0), offer.contextTokens()));
      }
    }
    return models;
  }

  private static ObjectNode describe(ModelOffer offer) {
    ObjectNode model =
        MarketApi.JSON
            .createObjectNode()
            .put("id", offer.name())
            .put("object", "model")
            .put("created", 0)
            .put("owned_by", "assay")
            .put("type", "model")
            .put("display_name", offer.name())
            .put("created_at", Instant.EPOCH.toString())
            .put("kind", offer.kind())
            .put("precision", offer.precision())
            .put("contextTokens", offer.contextTokens())
            .put("inputPrice", Long.toString(offer.prices().input()))
            .put(
                "outputPrice",
                Long.toString(ModelKind.of(offer.kind()).isChat() ? offer.prices().output() : 0));
    offer.cache().ifPresent(cache -> model.put("cachedPrice", Long.toString(cache.price())));
    return model;
  }
}
