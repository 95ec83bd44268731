package network.assay.contracts.client.rpc;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON-RPC protocol with one endpoint: ids, batches, errors and rate limits. */
final class RpcConnection {
  /** A call waits out a pause up to this long. A longer pause lets the caller fail over. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(2);

  private static final int RETRIES_MAX = 8;

  /** The code -32005 cannot tell a rate limit: it also reports a log query that is too large. */
  private static final Pattern RATE_LIMIT =
      Pattern.compile("(?i)\\brate\\b|too many requests|per second|request (count|limit)");

  private static final Pattern OTHER_LIMIT = Pattern.compile("(?i)revert|batch|range");

  private static final Pattern API_KEY = Pattern.compile("[\\w-]{12,}");

  private final String name;
  private final List<String> secrets;
  private final Transport transport;
  private final Throttle throttle = new Throttle();
  private final AdaptiveLimit batchLimit;
  private final AtomicLong ids = new AtomicLong();

  RpcConnection(String name, URI url, Transport transport, int batchMax) {
    this.name = name;
    this.secrets =
        API_KEY
            .matcher(url.getPath() + "?" + url.getQuery())
            .results()
            .map(MatchResult::group)
            .toList();
    this.transport = transport;
    this.batchLimit = new AdaptiveLimit(batchMax);
  }

  /** How long the endpoint's rate limit still forbids requests. */
  Duration pause() {
    return throttle.remaining();
  }

  /** Empty if the result is null. */
  <T> Optional<T> call(String method, List<?> params, Function<JsonNode, T> parse) {
    ObjectNode request = request(method, params);
    return guarded(
        method,
        () -> {
          JsonNode response = exchange(method, request);
          if (!response.hasNonNull("error") && !id(response).equals(id(request))) {
            throw new IllegalArgumentException(
                "expected the response to request " + id(request) + ", got " + id(response));
          }
          return result(method, response).map(parse);
        });
  }

  /** One result for each list of parameters, in their order, in batches that the endpoint takes. */
  <T> List<Optional<T>> callAll(
      String method, List<? extends List<?>> params, Function<JsonNode, T> parse) {
    List<Optional<T>> results = new ArrayList<>();
    while (results.size() < params.size()) {
      int done = results.size();
      int size = Math.min(batchLimit.size(), params.size() - done);
      List<Optional<T>> answered =
          size == 1
              ? List.of(call(method, params.get(done), parse))
              : guarded(method, () -> batch(method, params.subList(done, done + size), parse));
      results.addAll(answered);
      if (answered.size() == size) {
        batchLimit.accepted(size);
      } else {
        batchLimit.refused(size);
      }
    }
    return results;
  }

  /** The results up to the first call that has none. A single call later reports its error. */
  private <T> List<Optional<T>> batch(
      String method, List<? extends List<?>> params, Function<JsonNode, T> parse) {
    ArrayNode requests = JsonMapper.shared().createArrayNode();
    params.forEach(each -> requests.add(request(method, each)));
    Map<String, JsonNode> responses = new LinkedHashMap<>();
    try {
      exchange(method, requests).forEach(response -> responses.put(id(response), response));
    } catch (RpcException e) {
      if (!mayBeTooLarge(e) && !isRateLimit(e)) {
        throw e;
      }
    }
    return requests
        .valueStream()
        .map(request -> responses.get(id(request)))
        .takeWhile(response -> response != null && !response.hasNonNull("error"))
        .map(response -> result(method, response).map(parse))
        .toList();
  }

  /** Whether a smaller request might have succeeded. */
  static boolean mayBeTooLarge(RpcException e) {
    return e instanceof RpcException.ErrorAnswer
        || e.getCause() instanceof Transport.TooLarge
        || (e.getCause() instanceof Transport.HttpFailure http && http.refusesRequest());
  }

  private static boolean isRateLimit(RpcException e) {
    return e.getCause() instanceof Transport.HttpFailure http && http.isRateLimit();
  }

  private JsonNode exchange(String method, JsonNode request) {
    @Nullable IOException refusal = null;
    for (int retry = 0; retry <= RETRIES_MAX && awaitPause(); retry++) {
      try {
        JsonNode response = transport.exchange(request);
        requireNoRateLimit(response);
        throttle.answered();
        return response;
      } catch (Transport.TooLarge e) {
        throw new RpcException.Malformed(
            name + " answered " + method + " with an " + e.getMessage(), e);
      } catch (IOException e) {
        if (!(e instanceof Transport.HttpFailure http && http.isRateLimit())) {
          throw unavailable(method, String.valueOf(e.getMessage()), e);
        }
        throttle.refused(http.retryAfter());
        refusal = e;
      }
    }
    String pause = "its rate limit pauses requests for " + (pause().toSeconds() + 1) + " s";
    throw unavailable(
        method, refusal == null ? pause : pause + ", " + refusal.getMessage(), refusal);
  }

  private boolean awaitPause() {
    Duration pause = pause();
    if (pause.isPositive() && pause.compareTo(WAIT_MAX) <= 0) {
      Throttle.sleep(pause);
    }
    return pause.compareTo(WAIT_MAX) <= 0;
  }

  /** Some providers report a rate limit with status 200, and a WebSocket has no status. */
  private void requireNoRateLimit(JsonNode response) throws Transport.HttpFailure {
    JsonNode error = response.path("error");
    String message = clip(error.path("message").toString(), 300);
    boolean isWorded = RATE_LIMIT.matcher(message).find() && !OTHER_LIMIT.matcher(message).find();
    if (error.path("code").asInt(0) == 429 || isWorded) {
      throw new Transport.HttpFailure(429, Duration.ZERO, message);
    }
  }

  private RpcException unavailable(String method, String reason, @Nullable IOException cause) {
    return new RpcException.Unavailable(
        name + " gave no answer to " + method + ": " + clip(reason, 300), cause);
  }

  private ObjectNode request(String method, List<?> params) {
    ObjectNode request = JsonMapper.shared().createObjectNode();
    request.put("jsonrpc", "2.0").put("method", method);
    request.set("params", JsonMapper.shared().valueToTree(params));
    return request.put("id", ids.incrementAndGet());
  }

  private static String id(JsonNode message) {
    JsonNode id = message.path("id");
    return id.isString() ? id.asString() : id.toString();
  }

  private Optional<JsonNode> result(String method, JsonNode response) {
    if (response.hasNonNull("error")) {
      JsonNode error = response.path("error");
      JsonNode message = error.path("message");
      throw new RpcException.ErrorAnswer(
          name,
          method,
          error.path("code").asInt(0),
          clip(message.isString() ? message.asString() : error.toString(), 1_000),
          revertData(error.path("data")));
    }
    return Optional.ofNullable(response.get("result")).filter(result -> !result.isNull());
  }

  /** Hardhat wraps the bytes in an object. */
  private static @Nullable String revertData(JsonNode data) {
    JsonNode bytes = data.isObject() ? data.path("data") : data;
    try {
      return Answers.data(Answers.string(bytes, "revert data"));
    } catch (IllegalArgumentException e) {
      return null; // absent, or prose such as "Reverted 0x"
    }
  }

  private <T> T guarded(String method, Supplier<T> call) {
    try {
      return call.get();
    } catch (JacksonException e) {
      throw new RpcException.Malformed(
          "%s answered %s with something that is no JSON-RPC answer: %s"
              .formatted(name, method, clip(String.valueOf(e.getOriginalMessage()), 300)),
          e);
    } catch (IllegalArgumentException | ClassCastException | NullPointerException e) {
      throw new RpcException.Malformed(
          "%s answered %s with a malformed value: %s"
              .formatted(name, method, clip(String.valueOf(e.getMessage()), 300)),
          e);
    }
  }

  /** Also hides the URL's API key, which an endpoint's error may quote. */
  private String clip(String message, int charsMax) {
    String text = message;
    for (String secret : secrets) {
      text = text.replace(secret, "…");
    }
    return text.length() <= charsMax ? text : text.substring(0, charsMax) + "…";
  }
}
