package network.assay.oracle.inference.embeddings;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A reranker's response, with the fields of both Cohere and Jina. The signed output is one logit
 * for each document.
 */
public record RerankFormat(RerankRequest request, Header header) implements ResponseFormat {
  @Override
  public boolean streams() {
    return false;
  }

  @Override
  public Optional<ObjectNode> delta(String text) {
    return Optional.empty();
  }

  @Override
  public List<ObjectNode> finish(byte[] output, Usage usage) {
    return List.of(whole(output, usage));
  }

  @Override
  public ObjectNode whole(byte[] output, Usage usage) {
    int count = request.documents().size();
    if (output.length != count * Float.BYTES) {
      throw new ModelException("The provider's output is not one score for each document.");
    }
    float[] logits = Vectors.decode(output, 0, count);
    ObjectNode response =
        JsonNodeFactory.instance
            .objectNode()
            .put("id", "rerank-" + header.id())
            .put("model", header.model())
            .put("object", "list");
    ArrayNode results = response.putArray("results");
    IntStream.range(0, count)
        .boxed()
        .sorted(Comparator.comparingDouble(index -> -logits[index]))
        .limit(request.topN())
        .forEach(index -> describe(results.addObject(), index, logits[index]));
    response
        .putObject("usage")
        .put("prompt_tokens", usage.inputTokens())
        .put("total_tokens", usage.inputTokens());
    response.putObject("meta").putObject("billed_units").put("input_tokens", usage.inputTokens());
    return response;
  }

  /** Clients of both APIs compare the score with thresholds between 0 and 1. */
  private void describe(ObjectNode result, int index, float logit) {
    result
        .put("index", index)
        .put("relevance_score", 1 / (1 + Math.exp(-logit)))
        .put("logit", logit);
    if (request.returnsDocuments()) {
      result.putObject("document").put("text", request.documents().get(index));
    }
  }
}
