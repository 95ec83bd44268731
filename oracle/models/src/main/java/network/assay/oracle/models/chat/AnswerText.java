package network.assay.oracle.models.chat;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;

/**
 * Turns the tokens of an answer into its text and decides where it ends. The engine and the exact
 * checks both use it, so they cannot disagree.
 */
public final class AnswerText {
  /** A stream loses the tokens of a character that the token limit cuts in two. */
  private static final int LOST_TOKENS_MAX = 7;

  private final AnswerTokens codec;
  private final Prompt prompt;
  private final int maxTokens;
  private final StringBuilder text = new StringBuilder();
  private final CharsetDecoder decoder =
      StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
  private ByteBuffer undecoded = ByteBuffer.allocate(0);
  private int tokens;
  private int charsSent;
  private boolean stopped;
  private String stop = "";
  private boolean inTrace;
  private int traceTokens;

  /** Stop strings count only after the reasoning trace. */
  private int answerStart;

  public AnswerText(AnswerTokens codec, Prompt prompt) {
    this.codec = codec;
    this.prompt = prompt;
    this.maxTokens = prompt.maxTokens();
    this.inTrace = !prompt.traceEnd().isEmpty();
    text.append(inTrace ? ChatOutput.TRACE_START : "");
    this.answerStart = text.length();
  }

  /** Adds a token, unless the answer has ended. */
  public void add(int token) {
    if (hasEnded()) {
      return;
    }
    tokens++;
    traceTokens += inTrace ? 1 : 0;
    stopped = codec.endsAnswer(token);
    if (!stopped) {
      int oldLength = text.length();
      decode(codec.vocabulary().text(token));
      boolean wasInTrace = inTrace;
      if (inTrace) {
        findTraceEnd(oldLength);
      }
      if (!inTrace) {
        findStop(wasInTrace ? 0 : oldLength);
      }
    }
  }

  public int tokens() {
    return tokens;
  }

  public boolean hasEnded() {
    return stopped || tokens == maxTokens;
  }

  /** The text since the last call, without an ending that may yet become a stop string. */
  public String nextDelta() {
    int end = charsSent;
    while (end < text.length() && (hasEnded() || !mayStartStop(end))) {
      end++;
    }
    String delta = text.substring(charsSent, end);
    charsSent = end;
    return delta;
  }

  /** What {@link #nextDelta} has not returned yet. */
  public String rest() {
    return text.substring(charsSent);
  }

  /** The output if no token follows. The bytes of an unfinished character are dropped. */
  public ChatOutput output() {
    boolean atLimit = tokens + LOST_TOKENS_MAX >= maxTokens;
    ChatOutput.Finish unfinished = atLimit ? ChatOutput.Finish.LENGTH : ChatOutput.Finish.CANCELLED;
    return new ChatOutput(text.toString(), stopped ? ChatOutput.Finish.STOP : unfinished);
  }

  /**
   * The output with what the request's rules version adds. The transcript must have been decoded,
   * which rounds its logits.
   */
  public ChatOutput output(Transcript transcript, int cachedTokens) {
    ChatOutput plain = output();
    OptionalInt alternatives = prompt.request().options().logprobs();
    return !prompt.extended()
        ? plain
        : new ChatOutput(
            plain.text(),
            plain.finish(),
            stop,
            Math.clamp(cachedTokens, 0, prompt.tokens().length),
            traceTokens,
            IntStream.range(0, alternatives.isPresent() ? tokens : 0)
                .filter(at -> !codec.endsAnswer(transcript.answer()[at]))
                .mapToObj(at ->
                    logprobs(
                        transcript.answer()[at],
                        transcript.logits().get(at),
                        alternatives.orElseThrow()))
                .toList());
  }

  /** Probabilities are relative to the transcript's tokens. Every node must get the same digits. */
  private List<ChatOutput.Logprob> logprobs(int token, TopLogits top, int alternatives) {
    double weights = 0;
    for (float logit : top.logits()) {
      weights += StrictMath.exp(logit);
    }
    double total = StrictMath.log(weights);
    return IntStream.concat(IntStream.of(token), IntStream.of(top.ids()).limit(alternatives))
        .mapToObj(id -> {
          double value =
              top.rankOf(id) < 0
                  ? ChatOutput.Logprob.UNKNOWN
                  : top.logits()[top.rankOf(id)] - total;
          return new ChatOutput.Logprob(
              codec.vocabulary().text(id), (int) Math.round(value * ChatOutput.Logprob.SCALE));
        })
        .toList();
  }

  /**
   * Outputs have the same markers for every model, so a consumer needs no manifest to read them.
   */
  private void findTraceEnd(int oldLength) {
    int at = find(prompt.traceEnd(), oldLength);
    if (at >= 0) {
      text.replace(at, at + prompt.traceEnd().length(), ChatOutput.TRACE_END);
      answerStart = at + ChatOutput.TRACE_END.length();
      inTrace = false;
    }
  }

  private void findStop(int oldLength) {
    prompt.request().stop().stream()
        .filter(each -> find(each, oldLength) >= 0)
        .min(Comparator.comparingInt(each -> find(each, oldLength)))
        .ifPresent(first -> {
          text.setLength(find(first, oldLength));
          stop = first;
          stopped = true;
        });
  }

  private int find(String marker, int oldLength) {
    return text.indexOf(marker, Math.max(answerStart, oldLength - marker.length()));
  }

  private boolean mayStartStop(int at) {
    int length = text.length() - at;
    return (inTrace ? List.of(prompt.traceEnd()) : prompt.request().stop())
        .stream().anyMatch(each -> length < each.length() && each.startsWith(text.substring(at)));
  }

  private void decode(byte[] piece) {
    undecoded =
        ByteBuffer.allocate(undecoded.remaining() + piece.length).put(undecoded).put(piece).flip();
    CharBuffer chars = CharBuffer.allocate(undecoded.remaining());
    decoder.decode(undecoded, chars, false);
    text.append(chars.flip());
  }
}
