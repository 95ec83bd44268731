package network.assay.oracle.models.chat;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.Prompt;

/**
 * Turns the tokens of an answer into its text and decides where it ends. The engine and the exact
 * checks both use it, so they cannot disagree.
 */
public final class AnswerText {
  /** A stream loses the tokens of a character that the token limit cuts in two. */
  private static final int LOST_TOKENS_MAX = 7;

  private final ChatCodec codec;
  private final List<String> stops;
  private final int maxTokens;
  private final StringBuilder text = new StringBuilder();
  private final CharsetDecoder decoder =
      StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
  private ByteBuffer undecoded = ByteBuffer.allocate(0);
  private int tokens;
  private int charsSent;
  private boolean stopped;

  public AnswerText(ChatCodec codec, Prompt prompt) {
    this.codec = codec;
    this.stops = prompt.request().stop();
    this.maxTokens = prompt.maxTokens();
  }

  /** Adds a token, unless the answer has ended. */
  public void add(int token) {
    if (hasEnded()) {
      return;
    }
    tokens++;
    stopped = codec.endsAnswer(token);
    if (!stopped) {
      int oldLength = text.length();
      decode(codec.vocabulary().text(token));
      stops.stream()
          .mapToInt(stop -> text.indexOf(stop, oldLength - stop.length()))
          .filter(at -> at >= 0)
          .min()
          .ifPresent(this::stopAt);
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

  private void stopAt(int length) {
    text.setLength(length);
    stopped = true;
  }

  private boolean mayStartStop(int at) {
    int length = text.length() - at;
    return stops.stream()
        .anyMatch(stop -> length < stop.length() && stop.startsWith(text.substring(at)));
  }

  private void decode(byte[] piece) {
    undecoded =
        ByteBuffer.allocate(undecoded.remaining() + piece.length).put(undecoded).put(piece).flip();
    CharBuffer chars = CharBuffer.allocate(undecoded.remaining());
    decoder.decode(undecoded, chars, false);
    text.append(chars.flip());
  }
}
