package network.assay.oracle.models.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A prompt as an engine takes it.
 *
 * @param tokens what the model reads, and the consumer pays for
 * @param unexpanded the same with one placeholder for each image, which the engine expands
 * @param images data URLs
 */
public record EnginePrompt(int[] tokens, int[] unexpanded, List<String> images) {
  public static EnginePrompt of(int[] tokens) {
    return new EnginePrompt(tokens, tokens, List.of());
  }

  /** This prompt, followed by the start of an answer. */
  public EnginePrompt followedBy(int[] start) {
    return new EnginePrompt(
        IntStream.concat(IntStream.of(tokens), IntStream.of(start)).toArray(),
        IntStream.concat(IntStream.of(unexpanded), IntStream.of(start)).toArray(),
        images);
  }

  /** The request for this prompt, followed by an answer. */
  ObjectNode request(String model, int[] answer) {
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("model", model);
    request.putPOJO(
        "token_ids", IntStream.concat(IntStream.of(unexpanded), IntStream.of(answer)).toArray());
    images.forEach(url ->
        request
            .withArrayProperty("content_parts")
            .addObject()
            .put("type", "image_url")
            .put("url", url));
    return images.isEmpty() ? request : request.put("return_token_ids", true);
  }

  /**
   * The request for this prompt in one consumer's cache. vLLM's salt does not cover its caches of
   * images, so each image also gets an id that depends on the key.
   */
  ObjectNode requestInCache(String model, Bytes32 cacheKey) {
    ObjectNode request = request(model, new int[0]);
    if (cacheKey.isZero()) {
      return request;
    }
    for (JsonNode part : request.path("content_parts")) {
      byte[] url = part.path("url").asString().getBytes(UTF_8);
      ((ObjectNode) part).put("uuid", Keccak.hash(cacheKey.toArray(), url).hex());
    }
    return request.put("cache_salt", cacheKey.hex());
  }

  /** Another version of vLLM, or other flags, may turn an image into other tokens. */
  void requireExpansion(JsonNode engines) {
    if (!Arrays.equals(
        tokens, engines.valueStream().limit(tokens.length).mapToInt(JsonNode::asInt).toArray())) {
      throw new ModelException(
          "vLLM turns an image into other tokens than the model's renderer. Use the version in the manifest's settings.renderer, without --mm-processor-kwargs.");
    }
  }
}
