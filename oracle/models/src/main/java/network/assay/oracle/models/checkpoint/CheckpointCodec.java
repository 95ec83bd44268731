package network.assay.oracle.models.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.Grounding;
import network.assay.oracle.inference.chat.ParsedAnswer;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.chat.request.CheckpointRequest;
import network.assay.oracle.inference.chat.request.OutputRules;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ParsedRequests;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.chat.AnswerText;
import network.assay.oracle.models.chat.AnswerTokens;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.models.chat.TranscriptCheck;
import network.assay.oracle.models.chat.Vocabulary;
import network.assay.oracle.models.embeddings.NativeTokenizer;
import network.assay.oracle.verify.Finding;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The checks of a checkpoint's responses that need no renderer, and so no Python. They tie the
 * delivered message to the transcript's tokens. Only {@link RenderingCodec} can tell whether the
 * prompt and the parse are the right ones.
 */
public final class CheckpointCodec implements RequestCodec, AnswerTokens {
  /**
   * Later tokens have no logits in the transcript, which keeps it below {@link Answer#BYTES_MAX}.
   */
  public static final int LOGIT_POSITIONS = 32_768;

  private static final int ESTIMATED_TURN_TOKENS = 5;
  private static final int ESTIMATED_IMAGE_TOKENS = 1_200;

  private final LocalModel model;
  private final CheckpointSettings settings;
  private final Vocabulary vocabulary;
  private final int contextTokens;
  private final ParsedRequests<CheckpointRequest> requests = new ParsedRequests<>();
  private @Nullable NativeTokenizer tokenizer;

  public CheckpointCodec(LocalModel model) {
    this.model = model;
    this.settings = CheckpointSettings.of(model.manifest());
    this.contextTokens = Math.min(model.manifest().contextTokens(), ChatCodec.CONTEXT_TOKENS_MAX);
    try {
      this.vocabulary =
          Vocabulary.of(
              JsonMapper.shared().readTree(model.path(Manifest.TOKENIZER)),
              settings.vocabularySize());
    } catch (JacksonException e) {
      throw new ModelException(
          "The tokenizer.json of " + model.manifest().name() + " cannot be read.", e);
    }
  }

  CheckpointSettings settings() {
    return settings;
  }

  @Override
  public Vocabulary vocabulary() {
    return vocabulary;
  }

  @Override
  public boolean endsAnswer(int token) {
    return settings.endTokens().contains(token);
  }

  CheckpointRequest request(byte[] body) {
    return requests.get(body, this::parse);
  }

  private CheckpointRequest parse(byte[] body) {
    CheckpointRequest request =
        CheckpointRequest.parse(
            body, model.manifest().modelKind().readsImages(), settings.sampling());
    if (!request.tools().isEmpty() && settings.toolParser().isEmpty()) {
      throw RequestRefused.invalid(
          "tools",
          "This model was not trained to call tools. Leave them out, or use a JSON schema as \"response_format\".");
    }
    var _ = request.chat().form().tokensWithin(vocabulary.size());
    if (!request.chat().options().bias().keySet().stream().allMatch(vocabulary::contains)) {
      throw RequestRefused.invalid(
          "logit_bias",
          "\"logit_bias\" names a token beyond this model's " + vocabulary.size() + ".");
    }
    return request;
  }

  /** Whether parsers split the answer. Otherwise all of its text is content. */
  boolean isParsed(CheckpointRequest request) {
    return !request.isRaw() && !(request.tools().isEmpty() && settings.reasoningParser().isEmpty());
  }

  @Override
  public boolean countsExactly() {
    return false;
  }

  @Override
  public Usage usageMax(byte[] requestBody) {
    CheckpointRequest request = request(requestBody);
    return new Usage(
        Math.min(contextTokens - 1, CheckpointWorkload.promptTokensMax(requestBody, request)),
        answerTokensMax(request, 1));
  }

  private int answerTokensMax(CheckpointRequest request, int promptTokens) {
    int most =
        request.chat().options().logprobs().isPresent()
            ? ChatCodec.LOGPROB_TOKENS_MAX
            : CheckpointWorkload.ANSWER_TOKENS_MAX;
    return Math.min(
        Math.min(request.chat().maxTokens().orElse(most), most), contextTokens - promptTokens);
  }

  /**
   * An estimate, because the template's own text and the size of an image's encoding are not known
   * here.
   */
  @Override
  public synchronized long inputTokens(byte[] requestBody) {
    CheckpointRequest request = request(requestBody);
    if (!request.chat().form().tokens().isEmpty()) {
      return request.chat().form().tokens().size();
    }
    if (tokenizer == null) {
      tokenizer = new NativeTokenizer(model.path(Manifest.TOKENIZER));
    }
    JsonNode messages = request.conversation().path("messages");
    String text =
        Stream.of("content", "text", "reasoning", "arguments")
                .flatMap(field -> messages.findValues(field).stream())
                .filter(JsonNode::isString)
                .map(JsonNode::asString)
                .collect(Collectors.joining("\n"))
            + request.conversation().path("tools")
            + request.conversation().path("prompt").asString("");
    return tokenizer.encode(text, true).length
        + (long) ESTIMATED_TURN_TOKENS * (messages.size() + 1)
        + (long) ESTIMATED_IMAGE_TOKENS * request.images().size();
  }

  /** The request with its prompt's tokens. Refuses a prompt that no role may accept. */
  Prompt prompt(byte[] body, int[] tokens, String grammar) {
    CheckpointRequest request = request(body);
    if (tokens.length >= contextTokens) {
      throw RequestRefused.tooLong(contextTokens, tokens.length + " tokens");
    }
    if (tokens.length == 0 || tokens.length > CheckpointWorkload.promptTokensMax(body, request)) {
      throw RequestRefused.invalid(
          "messages",
          "The prompt has %d tokens, which is none, or far more than the request has bytes."
              .formatted(tokens.length));
    }
    OutputRules rules = request.chat().rules();
    return new Prompt(
        request.chat().with(new OutputRules("", grammar, rules.calls(), rules.customTools())),
        tokens,
        answerTokensMax(request, tokens.length),
        "",
        true);
  }

  @Override
  public Finding check(Call call, Answer answer) {
    return TranscriptCheck.decoding(
        answer,
        transcript -> {
          try {
            return check(
                call, prompt(call.body(), transcript.prompt(), ""), transcript, answer.output());
          } catch (RequestRefused refused) {
            return findingOf(refused);
          }
        });
  }

  /**
   * What it means that a device has answered a request which this node refuses. A timeout or a
   * server error may be this node's own, and an honest agent of release 0.4.0 has no bound on cost.
   */
  public static Finding findingOf(RequestRefused refused) {
    return Set.of(RequestRefused.TOO_COSTLY, RequestRefused.RENDERER_FAILED)
            .contains(refused.code())
        ? Finding.inconclusive("The request cannot be checked here. " + refused.getMessage())
        : TranscriptCheck.invalidRequest(refused);
  }

  Finding check(Call call, Prompt prompt, Transcript transcript, byte[] output) {
    if (!transcript.sampler().isVllm() || !hasLogitsInPlace(transcript)) {
      return Finding.rejected(
          TranscriptCheck.MALFORMED, "another sampler, or missing logits", "a transcript of vLLM");
    }
    try {
      return TranscriptCheck.tokens(
          this,
          prompt,
          transcript,
          text -> checkOutput(request(call.body()), transcript, text, output));
    } catch (RuntimeException e) {
      // These checks do no I/O, and the device ran them before it signed.
      return Finding.rejected(
          TranscriptCheck.MALFORMED, e.toString(), "an answer that can be checked");
    }
  }

  private static boolean hasLogitsInPlace(Transcript transcript) {
    return IntStream.range(0, transcript.answer().length)
        .allMatch(at -> (transcript.logits().get(at).size() > 0) == (at < LOGIT_POSITIONS));
  }

  private Finding checkOutput(
      CheckpointRequest request, Transcript transcript, AnswerText text, byte[] output) {
    ChatOutput signed = ChatOutput.decode(output);
    ChatOutput raw = text.output(transcript, signed.cachedTokens());
    Optional<ParsedAnswer> message = signed.message();
    if (message.isPresent() != isParsed(request)
        || !Arrays.equals(
            output,
            message
                .map(parsed -> parsedAs(request, raw, parsed, transcript))
                .orElse(raw)
                .encode())) {
      return TranscriptCheck.wrongOutput();
    }
    return message.isEmpty() || new Grounding(raw, request).holds(message.get())
        ? Finding.accepted("Text, message, finish reason and token counts match the transcript.")
        : Finding.rejected(
            TranscriptCheck.WRONG_OUTPUT,
            "a text or call that the model did not write",
            "those of the transcript's tokens");
  }

  /** Adds the message, and counts the tokens up to the end of its reasoning. */
  ChatOutput parsedAs(
      CheckpointRequest request, ChatOutput raw, ParsedAnswer message, Transcript transcript) {
    int bytesLeft =
        raw.text()
            .substring(0, new Grounding(raw, request).reasoningEnd(message))
            .getBytes(UTF_8)
            .length;
    int tokens = 0;
    while (bytesLeft > 0 && tokens < transcript.answer().length) {
      bytesLeft -= vocabulary.text(transcript.answer()[tokens++]).length;
    }
    return raw.parsedAs(message, tokens);
  }

  @Override
  public synchronized void close() {
    Optional.ofNullable(tokenizer).ifPresent(NativeTokenizer::close);
  }
}
