package network.assay.oracle.inference.routing;

import network.assay.contracts.protocol.inference.TokenPrices;
import tools.jackson.databind.JsonNode;

/**
 * What routing needs to know of a request, estimated without a tokenizer.
 *
 * @param conversation the same for every turn of a conversation; 0 if there is none
 */
public record RequestShape(long inputTokens, long outputTokens, int conversation) {
  private static final int BYTES_PER_TOKEN = 4;
  private static final int USUAL_IMAGE_TOKENS = 1_200;
  private static final int USUAL_OUTPUT_TOKENS = 256;

  /** The shape of a request that cannot be read. */
  public static RequestShape ofSize(int bytes) {
    return new RequestShape(bytes / BYTES_PER_TOKEN, USUAL_OUTPUT_TOKENS, 0);
  }

  /** A conversation is known by its messages up to the user's first. */
  public static RequestShape of(JsonNode request, int bytes) {
    int conversation = 0;
    for (JsonNode message : request.path("messages")) {
      conversation = 31 * conversation + message.path("content").hashCode();
      if (message.path("role").asString("").equals("user")) {
        break;
      }
    }
    long limit =
        request
            .path("max_tokens")
            .asLong(
                request
                    .path("max_completion_tokens")
                    .asLong(
                        request.has("input") || request.has("documents")
                            ? 0
                            : USUAL_OUTPUT_TOKENS));
    long imageBytes =
        request.path("messages").findValues("image_url").stream()
            .mapToLong(image ->
                Math.max(
                    0,
                    image.path("url").asString("").length() - USUAL_IMAGE_TOKENS * BYTES_PER_TOKEN))
            .sum();
    return new RequestShape(
        Math.max(0, bytes - imageBytes) / BYTES_PER_TOKEN,
        Math.clamp(limit, 0, USUAL_OUTPUT_TOKENS),
        conversation);
  }

  /** The expected cost. It only ranks offers, and is never zero. */
  public double costAt(TokenPrices prices) {
    return 1
        + (double) prices.input() * (double) inputTokens
        + (double) prices.output() * (double) outputTokens;
  }

  /** How much longer than for a short prompt the first token may take. */
  public double promptFactor() {
    return 1 + inputTokens / 500.0;
  }
}
