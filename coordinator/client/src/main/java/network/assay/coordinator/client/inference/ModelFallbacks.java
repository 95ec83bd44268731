package network.assay.coordinator.client.inference;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tries a request's {@code model} and then its {@code models}, until one answers. Each is a
 * purchase of its own, so every limit on models applies to it.
 */
final class ModelFallbacks {
  private static final int MODELS_MAX = 16;

  /** A suffix of a model's name, and the sort order that it stands for. */
  private static final Map<String, String> SORTS =
      Map.of(":floor", "price", ":nitro", "throughput");

  /** What is done with each model's purchase. */
  interface Action<T> {
    T apply(Purchase purchase) throws InterruptedException;
  }

  private final Purchase.Context client;
  private final ApiRequest given;
  private final Purchase.Caller caller;
  private final ObjectNode tree;
  private boolean eventSent;

  ModelFallbacks(Purchase.Context client, ApiRequest given, Purchase.Caller caller) {
    this.client = client;
    this.given = given;
    this.caller = caller;
    this.tree = (ObjectNode) PreparedRequest.parse(given.body());
  }

  <T> T run(Action<T> action) {
    Deque<String> names = new ArrayDeque<>(names());
    while (true) {
      try {
        String name = names.removeFirst();
        return attempt(name, !names.isEmpty(), action);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw Errors.stopping();
      } catch (RequestRefused refused) {
        if (names.isEmpty() || eventSent || !anotherModelCouldServe(refused)) {
          throw refused;
        }
      }
    }
  }

  private List<String> names() {
    Fields request = new Fields(tree, "");
    if (!request.get("route").isAbsent() && !request.get("route").is("fallback")) {
      throw request.get("route").refuse("can only be \"fallback\"");
    }
    return Stream.concat(
            Stream.of(request.get("model")), request.get("models").items(MODELS_MAX).stream())
        .map(Fields::text)
        .distinct()
        .toList();
  }

  private <T> T attempt(String written, boolean hasFallback, Action<T> action)
      throws InterruptedException {
    int suffixAt = Math.max(0, written.lastIndexOf(':'));
    String sort = SORTS.get(written.substring(suffixAt));
    String model = sort == null ? written : written.substring(0, suffixAt);
    ObjectNode request = tree.deepCopy().put("model", model).remove(List.of("models", "route"));
    PreparedRequest.requireModel(request);
    if (sort != null && !request.hasNonNull(ProviderLimits.FIELD)) {
      request.putObject(ProviderLimits.FIELD);
    }
    if (sort != null && request.path(ProviderLimits.FIELD) instanceof ObjectNode provider) {
      provider.putIfAbsent("sort", provider.stringNode(sort));
    }
    ApiRequest one = request.equals(tree) ? given : given.withBody(request);
    Purchase purchase = new Purchase(client, one, request, caller, hasFallback);
    try {
      return action.apply(purchase);
    } finally {
      eventSent = purchase.retries().areForbidden();
    }
  }

  /** The model is unknown, or the caller's key does not list it. */
  private static boolean rejectsName(RequestRefused refused) {
    return refused.param().equals("model") && (refused.status() == 404 || refused.status() == 403);
  }

  private static boolean anotherModelCouldServe(RequestRefused refused) {
    return rejectsName(refused)
        || refused.param().startsWith(ProviderLimits.FIELD)
        || refused.code().equals(RequestRefused.TOO_LONG)
        || Errors.isDevicesFault(refused);
  }
}
