package network.assay.oracle.models.chat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.request.Message;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.gguf.GgufMetadata;
import network.assay.oracle.models.llama.LlamaServer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Template and tokenizer of a model, run by one small llama-server that a whole JVM shares. */
final class ChatTokenizer {
  private static final Map<Path, ChatTokenizer> OPEN = new HashMap<>();

  /** Nodes render a prompt at different times and must get the same tokens. */
  private static final Pattern CLOCK = Pattern.compile("strftime_now\\([^)]*\\)");

  /**
   * llama.cpp derives a parser of answers for each prompt, which can take 40 times as long as the
   * prompt. It is skipped, except for templates whose parsers also adjust the prompt: gpt-oss,
   * Ministral, Gemma 4 and DeepSeek V3.2.
   */
  private static final List<String> ADJUSTED =
      List.of("<|channel|>", "[SYSTEM_PROMPT]", "<|tool_call>call:", "dsml_token");

  /** A shorter prompt is tokenised as fast as it is looked up. */
  private static final int CACHED_CHARS_MIN = 2_000;

  private final Path file;
  private final Vocabulary vocabulary;
  private final ControlText controlText;
  private final LlamaServer server;
  private final TokenCache cache =
      new TokenCache(this::tokenize, Runtime.getRuntime().maxMemory() / 32);
  private int users;

  private ChatTokenizer(Path file) {
    GgufMetadata metadata;
    try {
      metadata = GgufMetadata.read(file);
    } catch (IOException failure) {
      throw new ModelException("The tokenizer file " + file + " cannot be read.", failure);
    }
    String template = metadata.string("tokenizer.chat_template").orElse("");
    String timeless = CLOCK.matcher(template).replaceAll("'unknown'");
    this.file = file;
    this.vocabulary = Vocabulary.of(metadata);
    this.controlText = new ControlText(vocabulary.controlTokens());
    this.server =
        new LlamaServer(
            LlamaServer.Options.minimal(file, timeless.equals(template) ? "" : timeless),
            ADJUSTED.stream().anyMatch(template::contains)
                ? List.of()
                : List.of("--skip-chat-parsing"));
  }

  /** Each call needs one {@link #release}. */
  static ChatTokenizer acquire(Path file) {
    synchronized (OPEN) {
      ChatTokenizer tokenizer = OPEN.computeIfAbsent(file.toAbsolutePath(), ChatTokenizer::new);
      tokenizer.users++;
      return tokenizer;
    }
  }

  void release() {
    synchronized (OPEN) {
      if (--users == 0) {
        OPEN.remove(file);
        server.close();
      }
    }
  }

  Vocabulary vocabulary() {
    return vocabulary;
  }

  boolean isReady() {
    return server.isReady();
  }

  /** The tokens of a conversation, up to where the assistant's answer starts. */
  int[] prompt(
      List<Message> messages,
      Optional<TraceMarkers> markers,
      boolean thinks,
      PromptDate date,
      Bytes32 cacheKey) {
    String rendered = render(messages, thinks, date);
    return tokenizeRendered(
        markers.map(each -> each.finishPrompt(rendered, thinks)).orElse(rendered), cacheKey);
  }

  /** The tokens of a conversation whose last message is the start of the assistant's answer. */
  int[] continuation(
      List<Message> messages, Optional<TraceMarkers> markers, PromptDate date, Bytes32 cacheKey) {
    if (messages.size() == 1) {
      throw RequestRefused.invalid("messages", "A message must precede the one that is continued.");
    }
    String rendered = render(messages.subList(0, messages.size() - 1), false, date);
    return tokenizeRendered(
        markers.map(each -> each.finishPrompt(rendered, false)).orElse(rendered)
            + controlText.escape(messages.getLast().content()),
        cacheKey);
  }

  private int[] tokenizeRendered(String rendered, Bytes32 cacheKey) {
    ArrayNode parts = controlText.split(rendered);
    return withOneStart(
        cacheKey.isZero() || rendered.length() < CACHED_CHARS_MIN
            ? tokenize(parts, true)
            : cache.tokenize(parts, cacheKey));
  }

  /**
   * The tokens of a prompt without a template. It may name control tokens, such as those for
   * filling in code.
   */
  int[] raw(String prompt) {
    return withOneStart(tokenize(controlText.split(ControlText.keepingControls(prompt)), true));
  }

  /** The tokens of plain text. */
  int[] text(String text) {
    return tokenize(JsonNodeFactory.instance.arrayNode().add(text), false);
  }

  private int[] tokenize(ArrayNode parts, boolean startsText) {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    request.put("add_special", startsText).put("parse_special", false).set("content", parts);
    try {
      return server
          .query("/tokenize", request)
          .path("tokens")
          .valueStream()
          .mapToInt(JsonNode::asInt)
          .toArray();
    } catch (LlamaServer.Refusal refusal) {
      throw RequestRefused.invalid(
          "messages", "The messages cannot be tokenised: " + refusal.getMessage());
    }
  }

  /** Template and tokenizer may both add the token that begins a text. */
  private int[] withOneStart(int[] tokens) {
    boolean doubled =
        tokens.length > 1 && tokens[0] == tokens[1] && vocabulary.isControl(tokens[0]);
    return doubled ? Arrays.copyOfRange(tokens, 1, tokens.length) : tokens;
  }

  private String render(List<Message> messages, boolean thinks, PromptDate date) {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    ObjectNode variables = request.putObject("chat_template_kwargs").put("enable_thinking", thinks);
    date.variables().forEach(variables::put);
    ArrayNode turns = request.putArray("messages");
    for (Message message : messages) {
      turns
          .addObject()
          .put("role", message.role())
          .put("content", controlText.escape(message.content()));
    }
    try {
      return server.query("/apply-template", request).path("prompt").asString();
    } catch (LlamaServer.Refusal refusal) {
      throw RequestRefused.invalid(
          "messages", "The model's chat template refuses these messages: " + refusal.getMessage());
    }
  }
}
