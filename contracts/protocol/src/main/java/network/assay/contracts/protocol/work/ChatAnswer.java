package network.assay.contracts.protocol.work;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.ProtocolException;

/**
 * The result of a chat job, before encryption (docs/PROTOCOL.md §4).
 *
 * @param promptTokens the conversation's token count, including special tokens
 * @param stopped true if the model ended the answer, false if it reached the token limit
 * @param tokens the answer's token ids, without the end token
 * @param text the decoded text of the tokens
 */
public record ChatAnswer(long promptTokens, boolean stopped, List<Integer> tokens, String text) {
  /** The size limit of the text. No token decodes to more than 200 bytes. */
  private static final int TEXT_BYTES_MAX = 200 * Conversation.ANSWER_TOKENS_MAX;

  public static final int BYTES_MAX = 7 + 4 * Conversation.ANSWER_TOKENS_MAX + TEXT_BYTES_MAX;

  public ChatAnswer {
    tokens = List.copyOf(tokens);
    if (tokens.size() > Conversation.ANSWER_TOKENS_MAX) {
      throw new ProtocolException(
          "OUT_OF_RANGE", "at most " + Conversation.ANSWER_TOKENS_MAX + " tokens", tokens.size());
    }
  }

  /** Encodes as {@code u32 promptTokens ‖ u8 stopped ‖ u16 n ‖ n × u32 token ‖ UTF-8}. */
  public byte[] toBytes() {
    Bytes out = Bytes.start().u32(promptTokens).u8(stopped ? 1 : 0).u16(tokens.size());
    tokens.forEach(out::u32);
    return out.utf8(text).toArray();
  }

  /** Parses untrusted bytes. Each answer has exactly one valid encoding. */
  public static ChatAnswer parse(byte[] bytes) {
    if (bytes.length > BYTES_MAX) {
      throw new ProtocolException("TOO_LONG", BYTES_MAX + " bytes", bytes.length);
    }
    ByteReader in = new ByteReader(bytes);
    long promptTokens = in.u32();
    int stopped = in.u8();
    if (stopped > 1) {
      throw new ProtocolException("OUT_OF_RANGE", "0 or 1", stopped);
    }
    int count = in.u16();
    List<Integer> tokens = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      tokens.add((int) in.u32());
    }
    String text = Conversation.text(in.raw(in.remaining()));
    return new ChatAnswer(promptTokens, stopped == 1, tokens, text);
  }
}
