package network.assay.coordinator.client.inference;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.support.PublicAddresses;
import network.assay.coordinator.client.inference.internal.ImageFetcher;
import network.assay.coordinator.client.inference.internal.RequestImages;
import network.assay.oracle.inference.chat.request.HistoryRepair;
import network.assay.oracle.inference.chat.request.internal.ThinkingBudget;
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Workload;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A client's request as it is signed, with the workload of its model.
 *
 * @param thinkingBudget present only if it can bind
 */
record PreparedRequest(
    ApiRequest request,
    Workload workload,
    RequestShape shape,
    Optional<ThinkingBudget> thinkingBudget) {
  private static final JsonMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(128).build())
                  .build())
          .build();

  /** Fetches and scales the images, and removes what the model's kind does not know. */
  static PreparedRequest of(
      Purchase.Context client,
      ApiRequest given,
      JsonNode tree,
      String key,
      Consumer<String> ignored) {
    Workload workload = workload(client, given.route(), tree.path("model").stringValue());
    Predicate<InetAddress> allowed =
        client.settings().privateImages ? _ -> true : PublicAddresses::isPublic;
    HistoryRepair repair = new HistoryRepair(ignored);
    // A coordinator neither fetches nor scales images: that is costly, and comes before any
    // payment.
    boolean scalesImages = workload.readsImages() && client.settings().host.isEmpty();
    byte[] body =
        scalesImages
            ? new RequestImages(new ImageFetcher(allowed), repair).inline(tree, given.body())
            : withoutEarlierImages(tree, given.body(), repair);
    byte[] cleaned = workload.clean(bounded(body, Payload.BODY_BYTES_MAX), ignored);
    // The scope comes last, so that no field of the client can replace it.
    byte[] signed = bounded(KeyScopes.apply(key, given.route(), cleaned), Payload.BODY_BYTES_MAX);
    return new PreparedRequest(
        new ApiRequest(given.route(), signed, given.audit(), given.device()),
        workload,
        RequestShape.of(tree, body.length),
        ThinkingBudget.binding(tree, signed, workload));
  }

  /** An earlier photo can make a request too large for the cleaning that would remove it. */
  private static byte[] withoutEarlierImages(JsonNode tree, byte[] body, HistoryRepair repair) {
    if (body.length <= Payload.BODY_BYTES_MAX) {
      return body;
    }
    repair.leaveOutUnreadable(tree.path("messages"), false);
    return JSON.writeValueAsBytes(tree);
  }

  /** Several kinds of model serve the chat route, and only the offers say which this one is. */
  private static Workload workload(Purchase.Context client, String route, String model) {
    List<Workload> serving =
        client.settings().workloads.stream().filter(each -> each.route().equals(route)).toList();
    if (serving.isEmpty()) {
      throw RequestRefused.invalid("", "No workload serves this route.");
    }
    if (serving.size() == 1) {
      return serving.getFirst();
    }
    String kind = client.offers().of(model, _ -> true).getFirst().offer().kind();
    return serving.stream()
        .filter(each -> each.kind().equals(kind))
        .findFirst()
        .orElse(serving.getFirst());
  }

  /** Parses a request that names a model. */
  static JsonNode parse(byte[] body) {
    try {
      JsonNode tree =
          JSON.readTree(
              bounded(
                  body,
                  mayHoldImages(body) ? RequestImages.BODY_BYTES_MAX : Payload.BODY_BYTES_MAX));
      if (tree instanceof ObjectNode request
          && !tree.hasNonNull("model")
          && tree.path("models").has(0)) {
        request.set("model", tree.path("models").path(0));
      }
      requireModel(tree);
      return tree;
    } catch (JacksonException e) {
      throw RequestRefused.invalid("", "The request is not valid JSON: " + e.getOriginalMessage());
    }
  }

  /** Looks for a top-level field without decoding any text. False if the JSON is invalid. */
  static boolean hasField(byte[] body, String wanted) {
    try (JsonParser parser = JSON.createParser(body)) {
      parser.nextToken();
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        if (name.equals(wanted)) {
          return true;
        }
        parser.nextToken();
        parser.skipChildren();
      }
      return false;
    } catch (JacksonException _) {
      return false;
    }
  }

  static void requireModel(JsonNode tree) {
    JsonNode model = tree.path("model");
    if (!model.isString() || model.stringValue().isBlank() || model.stringValue().length() > 256) {
      throw RequestRefused.invalid("model", "The field \"model\" must name a model.");
    }
  }

  /** Every API has a field or a type that starts with "image" in such a part. */
  private static boolean mayHoldImages(byte[] body) {
    return body.length > Payload.BODY_BYTES_MAX
        && new String(body, StandardCharsets.ISO_8859_1).contains("\"image");
  }

  private static byte[] bounded(byte[] body, int bytesMax) {
    if (body.length > bytesMax) {
      throw new RequestRefused(413, "TOO_LARGE", "", "The request exceeds " + bytesMax + " bytes.");
    }
    return body;
  }
}
