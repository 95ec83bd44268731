package network.assay.contracts.protocol.work;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.ProtocolException;

/**
 * The input of a chat job: the messages so far, ending with the user's (docs/PROTOCOL.md §4). The
 * limits ensure that any conversation fits in every model's context.
 *
 * @param answerTokensMax 1 to {@value #ANSWER_TOKENS_MAX}
 * @param messages 1 to {@value #MESSAGES_MAX}, at most {@value #TEXT_BYTES_MAX} bytes of UTF-8 in
 *     all
 */
public record Conversation(int answerTokensMax, List<Message> messages) {
  public static final int ANSWER_TOKENS_MAX = 512;
  public static final int MESSAGES_MAX = 32;
  public static final int TEXT_BYTES_MAX = 4_096;

  /** The author of a message. */
  public enum Role {
    SYSTEM(0),
    USER(1),
    ASSISTANT(2);

    private final int code;

    Role(int code) {
      this.code = code;
    }

    private static Role of(int code) {
      return Arrays.stream(values())
          .filter(role -> role.code == code)
          .findFirst()
          .orElseThrow(() -> new ProtocolException("OUT_OF_RANGE", "0, 1 or 2 as a role", code));
    }
  }

  /** One message of a conversation. */
  public record Message(Role role, String text) {
    private byte[] utf8() {
      return text.getBytes(StandardCharsets.UTF_8);
    }
  }

  public Conversation {
    messages = List.copyOf(messages);
    require("answerTokensMax", 1, ANSWER_TOKENS_MAX, answerTokensMax);
    require("messages", 1, MESSAGES_MAX, messages.size());
    require(
        "bytes of text",
        1,
        TEXT_BYTES_MAX,
        messages.stream().mapToInt(message -> message.utf8().length).sum());
    Role last = messages.getLast().role();
    if (last != Role.USER) {
      throw new ProtocolException("WRONG_ROLE", "the last message from the user", last);
    }
  }

  private static void require(String what, int min, int max, int got) {
    if (got < min || got > max) {
      throw new ProtocolException("OUT_OF_RANGE", min + " to " + max + " " + what, got);
    }
  }

  /** Encodes as {@code u16 answerTokensMax ‖ u8 n ‖ n × (u8 role ‖ u16 length ‖ UTF-8)}. */
  public byte[] toBytes() {
    Bytes out = Bytes.start().u16(answerTokensMax).u8(messages.size());
    for (Message message : messages) {
      byte[] text = message.utf8();
      out.u8(message.role().code).u16(text.length).raw(text);
    }
    return out.toArray();
  }

  /** Parses and validates untrusted bytes. */
  public static Conversation parse(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int answerTokensMax = in.u16();
    int count = in.u8();
    require("messages", 1, MESSAGES_MAX, count);
    List<Message> messages = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      messages.add(new Message(Role.of(in.u8()), text(in.raw(in.u16()))));
    }
    in.end();
    return new Conversation(answerTokensMax, messages);
  }

  /** Decodes UTF-8, rejecting malformed bytes instead of replacing them. */
  static String text(byte[] utf8) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8)).toString();
    } catch (CharacterCodingException e) {
      throw new ProtocolException("NOT_UTF8", "UTF-8 text", e.getMessage());
    }
  }
}
