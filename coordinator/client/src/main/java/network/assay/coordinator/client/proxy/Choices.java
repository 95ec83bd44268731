package network.assay.coordinator.client.proxy;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Joins several answers into the choices of one response. Each answer is a paid request with its
 * own receipt.
 */
public final class Choices {
  public static final int COUNT_MAX = 128;

  private final ApiCall call;
  private final UnaryOperator<ObjectNode> translation;
  private final ObjectNode usage = JsonNodeFactory.instance.objectNode();
  private final ArrayNode choices = JsonNodeFactory.instance.arrayNode();
  private final List<ObjectNode> finishingChunks = new ArrayList<>();
  private String id = "";

  /** The translation is applied to each chunk, or to the whole response. */
  public Choices(ApiCall call, UnaryOperator<ObjectNode> translation) {
    this.call = call;
    this.translation = translation;
  }

  /** Serves a chat request with any number of choices. */
  public static void serveChat(ApiCall call) {
    new Choices(call, UnaryOperator.identity()).serve(split((ObjectNode) call.request().node()));
  }

  /**
   * One request for each of the {@code n} choices that a request asks for, each with its own seed.
   */
  public static List<ObjectNode> split(ObjectNode request) {
    Fields count = new Fields(request, "").get("n");
    return LongStream.range(0, count.isAbsent() ? 1 : count.integer(1, COUNT_MAX))
        .mapToObj(index -> {
          ObjectNode one = request.objectNode().setAll(request).without("n");
          request.path("seed").longValueOpt().ifPresent(seed -> one.put("seed", seed + index));
          return one;
        })
        .toList();
  }

  /**
   * Buys the answers one after the other, so that the later ones find the prompt cached, and
   * replies.
   */
  public void serve(List<ObjectNode> requests) {
    for (ObjectNode request : requests) {
      boolean isLast = choices.size() == requests.size() - 1;
      ObjectNode whole = numbered(call.chat(request, chunk -> pass(numbered(chunk), isLast)));
      choices.add(whole.at("/choices/0"));
      addUsage(usage, whole.path("usage"));
      if (isLast && call.streams()) {
        call.event("", "[DONE]");
      } else if (isLast) {
        call.json(translation.apply(whole.set("choices", choices).set("usage", usage)));
      }
    }
  }

  /** OpenAI's Java SDK ends a stream once every choice that it has seen is finished. */
  private void pass(ObjectNode chunk, boolean isLast) {
    if (chunk.path("usage") instanceof ObjectNode total) {
      if (isLast) {
        addUsage(total, usage);
        finishingChunks.forEach(this::send);
        send(chunk);
      }
    } else if (chunk.at("/choices/0/finish_reason").isString()) {
      finishingChunks.add(chunk);
    } else {
      send(chunk);
    }
  }

  private void send(ObjectNode chunk) {
    call.event("", translation.apply(chunk).toString());
  }

  private ObjectNode numbered(ObjectNode envelope) {
    id = id.isEmpty() ? envelope.path("id").asString() : id;
    envelope.path("choices").forEach(choice -> ((ObjectNode) choice).put("index", choices.size()));
    return envelope.put("id", id);
  }

  /** Adds the counts and the cost of one usage to another. */
  public static void addUsage(ObjectNode total, JsonNode counts) {
    counts.forEachEntry((name, count) -> {
      if (count.isObject()) {
        addUsage(total.withObjectProperty(name), count);
      } else if (count.isBigDecimal()) {
        total.put(name, total.path(name).asDecimal(BigDecimal.ZERO).add(count.asDecimal()));
      } else {
        total.put(name, total.path(name).asLong(0) + count.asLong());
      }
    });
  }
}
