package network.assay.oracle.inference.chat;

import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the consumer gets. It is encoded as {@code {"text":"…","finish":"stop"}}. The other fields
 * need rules version 2, and are left out where they are empty.
 *
 * @param text starts with the reasoning trace, if any, between {@link #TRACE_START} and {@link
 *     #TRACE_END}
 * @param stop the stop string that ended the answer
 * @param cachedTokens of the prompt. For a conversation's turn they are billed at the cached price.
 *     Otherwise they are the engine's report, which changes no price.
 * @param logprobs for each token: that token, then the most likely ones
 * @param message what a checkpoint's parsers make of the text; empty if all of it is content
 */
public record ChatOutput(
    String text,
    Finish finish,
    String stop,
    int cachedTokens,
    int traceTokens,
    List<List<Logprob>> logprobs,
    Optional<ParsedAnswer> message) {
  public static final String TRACE_START = "<think>";
  public static final String TRACE_END = "</think>";
  private static final JsonMapper JSON = JsonMapper.shared();

  /** Why an answer ended. */
  public enum Finish {
    /** The model ended it, or it reached a stop string. */
    STOP,
    LENGTH,
    CANCELLED
  }

  /** A token's bytes, and its log probability in steps of 1 / {@link #SCALE}. */
  public record Logprob(byte[] bytes, int steps) {
    public static final double SCALE = 10_000;

    /** OpenAI's value for a token outside the 20 most likely. */
    public static final double UNKNOWN = -9999;
  }

  public ChatOutput(String text, Finish finish) {
    this(text, finish, "", 0, 0, List.of());
  }

  public ChatOutput(
      String text,
      Finish finish,
      String stop,
      int cachedTokens,
      int traceTokens,
      List<List<Logprob>> logprobs) {
    this(text, finish, stop, cachedTokens, traceTokens, logprobs, Optional.empty());
  }

  /** This output with its parsed message, whose reasoning has so many tokens. */
  public ChatOutput parsedAs(ParsedAnswer parsed, int reasoningTokens) {
    return new ChatOutput(
        text, finish, stop, cachedTokens, reasoningTokens, logprobs, Optional.of(parsed));
  }

  public ChatOutput withCachedTokens(int tokens) {
    return new ChatOutput(text, finish, stop, tokens, traceTokens, logprobs, message);
  }

  public byte[] encode() {
    ObjectNode fields =
        JSON.createObjectNode()
            .put("text", text)
            .put("finish", finish.name().toLowerCase(Locale.ROOT));
    if (!stop.isEmpty()) {
      fields.put("stop", stop);
    }
    if (cachedTokens > 0) {
      fields.put("cached", cachedTokens);
    }
    if (traceTokens > 0) {
      fields.put("trace", traceTokens);
    }
    for (List<Logprob> position : logprobs) {
      ArrayNode row = fields.withArrayProperty("logprobs").addArray();
      position.forEach(token -> row.addArray().add(token.bytes).add(token.steps));
    }
    message.ifPresent(parsed -> parsed.write(fields.putObject("message")));
    return JSON.writeValueAsBytes(fields);
  }

  public static ChatOutput decode(byte[] output) {
    try {
      JsonNode fields = JSON.readTree(output);
      return new ChatOutput(
          fields.required("text").asString(),
          Finish.valueOf(fields.required("finish").asString().toUpperCase(Locale.ROOT)),
          fields.path("stop").asString(""),
          fields.path("cached").asInt(0),
          fields.path("trace").asInt(0),
          fields.path("logprobs").valueStream().map(ChatOutput::row).toList(),
          fields.optional("message").map(ParsedAnswer::read));
    } catch (JacksonException | IllegalArgumentException malformed) {
      throw new ModelException("The provider's output is not a chat answer.", malformed);
    }
  }

  private static List<Logprob> row(JsonNode tokens) {
    JsonNode _ = tokens.required(0);
    return tokens
        .valueStream()
        .map(token ->
            new Logprob(
                Base64.getDecoder().decode(token.required(0).asString()),
                token.required(1).asInt()))
        .toList();
  }
}
