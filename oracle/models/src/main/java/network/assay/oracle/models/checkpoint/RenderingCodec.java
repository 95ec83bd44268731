package network.assay.oracle.models.checkpoint;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.telemetry.Delivery;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.Grounding;
import network.assay.oracle.inference.chat.ParsedAnswer;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.chat.request.CheckpointRequest;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ParsedRequests;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.chat.PromptCodec;
import network.assay.oracle.models.chat.TranscriptCheck;
import network.assay.oracle.models.chat.Vocabulary;
import network.assay.oracle.models.vllm.EnginePrompt;
import network.assay.oracle.models.vllm.Renderer;
import network.assay.oracle.models.vllm.RendererRelease;
import network.assay.oracle.models.vllm.RendererServer;
import network.assay.oracle.verify.Finding;
import tools.jackson.databind.node.ObjectNode;

/**
 * A checkpoint's codec for agents and oracles. It renders and parses with the manifest's renderer,
 * and no other.
 */
public final class RenderingCodec implements PromptCodec {
  /** Every other exact check holds, but this node's parsers gave no message to compare with. */
  public static final Finding PARSER_FAILED =
      Finding.inconclusive("The model's parsers fail on these tokens.");

  /** Both give the same tokens. */
  public enum Tokenising {
    /** For oracles, so that no verdict depends on a cache. */
    WHOLE,

    /** For an agent, whose consumers repeat most of each prompt. */
    ONLY_NEW
  }

  private final Tokenising tokenising;
  private final CheckpointCodec basic;
  private final RendererServer server;
  private final Renderer renderer;
  private final ControlTokens controls;
  private final ParsedRequests<Rendered> renderings = new ParsedRequests<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  private record Rendered(
      CheckpointRequest request, Prompt prompt, EnginePrompt forEngine, AnswerParser parser) {}

  /**
   * Returns when the renderer runs and has reproduced the manifest's fixed conversations.
   *
   * @param attached the URL of a running renderer; by default this process starts one
   * @param timeout for one call to the renderer
   */
  public RenderingCodec(
      LocalModel model, Optional<String> attached, Duration timeout, Consumer<String> progress) {
    this(model, attached, timeout, progress, Tokenising.WHOLE);
  }

  public RenderingCodec(
      LocalModel model,
      Optional<String> attached,
      Duration timeout,
      Consumer<String> progress,
      Tokenising tokenising) {
    this.tokenising = tokenising;
    this.basic = new CheckpointCodec(model);
    this.controls = new ControlTokens(basic.vocabulary(), basic.settings());
    this.server = RendererServer.acquire(basic.settings().rendererOf(model), attached, progress);
    this.renderer = new Renderer(server::url, timeout, server::abort);
    try {
      requireListedRenderer();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** An attached renderer may have been replaced since the last call. */
  public void requireListedRenderer() {
    RendererProbe probe = RendererProbe.of(renderer);
    if (!probe.hash().equals(basic.settings().rendering())) {
      String reinstall =
          RendererRelease.find(basic.settings().renderer())
              .map(release -> ", or delete " + release.home() + " to install it again")
              .orElse(" of a newer release");
      throw new ModelException(
          "The renderer (vLLM %s) does not give the manifest's prompts. Start it for this model with \"./assay models render\"%s."
              .formatted(probe.model().path("vllm").asString(""), reinstall));
    }
  }

  public CheckpointSettings settings() {
    return basic.settings();
  }

  @Override
  public Vocabulary vocabulary() {
    return basic.vocabulary();
  }

  @Override
  public boolean endsAnswer(int token) {
    return basic.endsAnswer(token);
  }

  @Override
  public boolean isReady() {
    return server.isReady();
  }

  @Override
  public Prompt prompt(Call call) {
    return rendered(call).prompt();
  }

  public EnginePrompt enginePrompt(Call call) {
    return rendered(call).forEngine();
  }

  private Rendered rendered(Call call) {
    Optional<Bytes32> scope =
        Optional.of(call.serving().cacheKey())
            .filter(key -> tokenising == Tokenising.ONLY_NEW && !key.equals(Bytes32.ZERO));
    return renderings.get(call.body(), body -> render(body, scope));
  }

  private Rendered render(byte[] body, Optional<Bytes32> cacheScope) {
    CheckpointRequest request = basic.request(body);
    // A raw prompt may name control tokens, such as those for filling in code.
    ObjectNode conversation =
        request.isRaw() ? request.conversation() : controls.protect(request.conversation());
    Renderer.Rendering rendering = renderer.render(conversation, request.images(), cacheScope);
    EnginePrompt whole =
        request.isRaw() ? rendering.prompt() : controls.withoutSeparators(rendering.prompt());
    return new Rendered(
        request,
        basic.prompt(body, whole.tokens(), rendering.grammar()),
        whole,
        new AnswerParser(renderer, request, whole.tokens()));
  }

  @Override
  public Usage usageMax(byte[] requestBody) {
    return usageMax(new Call(requestBody, Bytes32.ZERO));
  }

  @Override
  public Usage usageMax(Call call) {
    Prompt prompt = prompt(call);
    return new Usage(prompt.tokens().length, prompt.maxTokens());
  }

  /** What the request's grammar allows among the candidates; see {@link Renderer#masks}. */
  public List<Renderer.Mask> masks(Prompt prompt, int[] answer, List<TopLogits> candidates) {
    return renderer.masks(prompt.grammar(), settings().endTokens(), answer, candidates);
  }

  @Override
  public Delivery delivery(Call call) {
    Rendered rendered = rendered(call);
    CheckpointRequest request = rendered.request();
    TextStream stream = new TextStream(request, basic, controls, tokens -> parse(rendered, tokens));
    MaskBudget masks =
        new MaskBudget(renderer.timeout(), request.slowestMask(), maskTimer(rendered.prompt()));
    return new Delivery() {
      @Override
      public boolean mayGoOn(List<Integer> tokens) {
        return rendered.prompt().grammar().isEmpty() || masks.allowsMore(tokens);
      }

      @Override
      public String delta(String text, List<Integer> tokens) {
        return stream.add(text, tokens);
      }

      @Override
      public ChatOutput finish(ChatOutput output, Transcript transcript) {
        return basic.isParsed(request)
            ? basic.parsedAs(
                request,
                output,
                message(rendered, output, parse(rendered, transcript.answer())),
                transcript)
            : output;
      }
    };
  }

  @Override
  public int checkableTokens(Call call, List<Integer> answer) {
    Prompt prompt = prompt(call);
    return prompt.grammar().isEmpty()
        ? answer.size()
        : MaskBudget.checkableTokens(answer, maskTimer(prompt));
  }

  private MaskBudget.Timer maskTimer(Prompt prompt) {
    return (tokens, from) ->
        renderer.timeMasks(prompt.grammar(), settings().endTokens(), tokens, from);
  }

  private static ParsedAnswer message(
      Rendered rendered, ChatOutput output, Optional<ParsedAnswer> found) {
    ParsedAnswer parsed = found.orElse(ParsedAnswer.plain(output.text()));
    return new Grounding(output, rendered.request())
        .nearest(output.stop().isEmpty() ? parsed : before(output.stop(), parsed));
  }

  /** The parsers get the tokens, which include the stop string. */
  private static ParsedAnswer before(String stop, ParsedAnswer parsed) {
    UnaryOperator<String> cut =
        text -> text.contains(stop) ? text.substring(0, text.indexOf(stop)) : text;
    return new ParsedAnswer(
        cut.apply(parsed.reasoning()), cut.apply(parsed.content()), parsed.calls());
  }

  private Optional<ParsedAnswer> parse(Rendered rendered, int[] answer) {
    return rendered
        .parser()
        .parse(IntStream.of(answer).filter(token -> !endsAnswer(token)).toArray());
  }

  @Override
  public Finding check(Call call, Answer answer) {
    return TranscriptCheck.decoding(
        answer,
        transcript -> {
          try {
            Rendered rendered = rendered(call);
            Finding found = basic.check(call, rendered.prompt(), transcript, answer.output());
            return found.holds()
                ? checkGrammar(rendered.prompt(), transcript)
                    .or(() -> checkParse(rendered, transcript, ChatOutput.decode(answer.output())))
                    .orElse(found)
                : found;
          } catch (RequestRefused refused) {
            return CheckpointCodec.findingOf(refused);
          } catch (ModelException failure) {
            return Finding.inconclusive("The renderer is not available. " + failure.getMessage());
          }
        });
  }

  private Optional<Finding> checkParse(
      Rendered rendered, Transcript transcript, ChatOutput output) {
    if (output.message().isEmpty()) {
      return Optional.empty();
    }
    Optional<ParsedAnswer> parsed = parse(rendered, transcript.answer());
    if (output.message().get().means(message(rendered, output, parsed))) {
      return Optional.empty();
    }
    return Optional.of(
        parsed.isEmpty()
            ? PARSER_FAILED
            : Finding.rejected(
                TranscriptCheck.WRONG_OUTPUT,
                "another message",
                "what the model's parsers make of the tokens"));
  }

  /**
   * A device runs this before it signs, so an engine with another grammar library costs it no more
   * than the answer.
   */
  private Optional<Finding> checkGrammar(Prompt prompt, Transcript transcript) {
    if (prompt.grammar().isEmpty()) {
      return Optional.empty();
    }
    List<Renderer.Mask> masks = masks(prompt, transcript.answer(), transcript.logits());
    return IntStream.range(0, transcript.answer().length)
        .filter(at -> at >= masks.size() || !lists(transcript.logits().get(at), masks.get(at)))
        .boxed()
        .findFirst()
        .map(at ->
            Finding.rejected(
                "WRONG_SAMPLING",
                "other tokens at position " + (at + 1),
                "those that the grammar allows"));
  }

  private static boolean lists(TopLogits claim, Renderer.Mask mask) {
    return claim.size() == 0
        || (mask.allowed().size() == claim.size()
            && claim.size() == Math.min(Sampling.TOP_K, mask.count()));
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      server.close();
      basic.close();
    }
  }
}
