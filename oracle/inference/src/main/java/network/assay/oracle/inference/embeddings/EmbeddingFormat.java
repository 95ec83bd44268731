package network.assay.oracle.inference.embeddings;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** OpenAI's embeddings response. It never streams. */
public record EmbeddingFormat(int count, boolean base64, String model) implements ResponseFormat {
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
    if (output.length == 0 || output.length % (count * Float.BYTES) != 0) {
      throw new ModelException("The provider's output is not one vector for each input.");
    }
    ObjectNode response = JsonNodeFactory.instance.objectNode().put("object", "list");
    ArrayNode data = response.putArray("data");
    for (int i = 0; i < count; i++) {
      data.addObject()
          .put("object", "embedding")
          .put("index", i)
          .set("embedding", vector(output, i));
    }
    response.put("model", model);
    response
        .putObject("usage")
        .put("prompt_tokens", usage.inputTokens())
        .put("total_tokens", usage.inputTokens());
    return response;
  }

  private JsonNode vector(byte[] output, int index) {
    int bytes = output.length / count;
    if (base64) {
      byte[] vector = Arrays.copyOfRange(output, index * bytes, (index + 1) * bytes);
      return JsonNodeFactory.instance.stringNode(Base64.getEncoder().encodeToString(vector));
    }
    ArrayNode numbers = JsonNodeFactory.instance.arrayNode(bytes / Float.BYTES);
    for (float value : Vectors.decode(output, index, bytes / Float.BYTES)) {
      numbers.add(value);
    }
    return numbers;
  }
}
