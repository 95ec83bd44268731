package network.assay.agent.engines.chat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.models.chat.AnswerText;
import network.assay.oracle.models.chat.PromptCodec;

/** One answer while it is generated. */
public final class Draft {
  /**
   * Each delta wakes several threads in three processes, so tokens that follow each other faster
   * share one. Twenty a second still read as a smooth stream.
   */
  private static final long DELTA_INTERVAL_NS = 50_000_000;

  /** The start of an answer, which its reader waits for, is sent token by token. */
  private static final int SINGLE_TOKENS = 16;

  private final PromptCodec codec;
  private final Call call;
  private final PromptCodec.Delivery delivery;
  private final Prompt prompt;
  private final Sampling sampling;
  private final Bytes32 cacheKey;
  private final int tokensMax;
  private final Consumer<String> deltas;
  private final BooleanSupplier cancelled;
  private final AnswerText text;
  private final AnswerSize size;
  private final List<Integer> tokens = new ArrayList<>();
  private final List<TopLogits> logits = new ArrayList<>();
  private final Runnable onProgress;
  private int cachedTokens = -1;
  private long sentAtNs = System.nanoTime();

  Draft(
      PromptCodec codec,
      Call call,
      EngineProfile profile,
      Consumer<String> deltas,
      BooleanSupplier cancelled,
      Runnable onProgress) {
    this.onProgress = onProgress;
    this.codec = codec;
    this.call = call;
    this.delivery = codec.delivery(call);
    this.prompt = codec.prompt(call);
    this.sampling = Sampling.of(prompt, call.nonce(), profile.sampler());
    this.tokensMax =
        (int)
            profile.within(call.serving().contextTokens()).fit(codec.usageMax(call)).outputTokens();
    this.cacheKey = call.serving().cacheKey();
    this.deltas = deltas;
    this.cancelled = cancelled;
    this.text = new AnswerText(codec, prompt);
    this.size = new AnswerSize(codec.vocabulary(), prompt);
  }

  public Call call() {
    return call;
  }

  public Sampling sampling() {
    return sampling;
  }

  /** The engine may reuse only what it cached under this key. */
  public Bytes32 cacheKey() {
    return cacheKey;
  }

  /** The prompt, followed by the answer so far. */
  public int[] context() {
    int start = prompt.tokens().length;
    int[] context = Arrays.copyOf(prompt.tokens(), start + tokens.size());
    for (int at = 0; at < tokens.size(); at++) {
      context[start + at] = tokens.get(at);
    }
    return context;
  }

  /** The tokens of the answer so far. */
  public int size() {
    return tokens.size();
  }

  public int tokensLeft() {
    return tokensMax - tokens.size();
  }

  /**
   * Notes that the engine is reading the prompt. Later calls of one answer always find it cached,
   * so the first report counts.
   */
  public void promptProgress(int cached) {
    cachedTokens = cachedTokens < 0 ? cached : cachedTokens;
    onProgress.run();
  }

  public void add(int token, TopLogits top) {
    onProgress.run();
    tokens.add(token);
    logits.add(top);
    text.add(token);
    size.add(token, top);
  }

  /** Streams the new text if that is due, and returns whether the answer goes on. */
  public boolean flush() {
    long nowNs = System.nanoTime();
    if (tokens.size() <= SINGLE_TOKENS || nowNs - sentAtNs >= DELTA_INTERVAL_NS) {
      send(text.nextDelta());
      sentAtNs = nowNs;
    }
    return !text.hasEnded()
        && tokensLeft() > 0
        && !size.isFull()
        && !cancelled.getAsBoolean()
        && delivery.mayGoOn(tokens);
  }

  /**
   * Replaces the answer's first tokens by those of the engine's own context, which spell the same
   * text.
   */
  public void correct(int[] context, int count) {
    if (context.length < prompt.tokens().length + count) {
      throw new ModelException("The engine lost the tokens of this answer.");
    }
    for (int i = 0; i < count; i++) {
      tokens.set(i, context[prompt.tokens().length + i]);
    }
  }

  Answer finish() {
    send(text.rest());
    AnswerText whole = new AnswerText(codec, prompt);
    tokens.forEach(whole::add);
    int[] answer = tokens.stream().limit(whole.tokens()).mapToInt(Integer::intValue).toArray();
    Transcript transcript =
        new Transcript(
            prompt.tokens(), answer, logits.subList(0, answer.length), sampling.sampler());
    byte[] encoded = transcript.encode();
    Transcript rounded =
        sampling.options().logprobs().isPresent()
            ? Transcript.decode(encoded).orElseThrow()
            : transcript;
    return new Answer(
        delivery.finish(whole.output(rounded, cachedTokens), transcript).encode(),
        encoded,
        transcript.usage());
  }

  private void send(String piece) {
    String delta = piece.isEmpty() ? "" : delivery.delta(piece, tokens);
    if (!delta.isEmpty()) {
      deltas.accept(delta);
    }
  }
}
