package network.assay.oracle.inference.conversation.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.ChatOutput;

/**
 * The output of a response to a turn: a {@link ChatOutput} whose {@code cached} is the billed
 * count, with one more field at its end.
 *
 * @param plain the output without that field, as a codec checks it
 * @param id the prefix id, by which a later request names this response
 * @param proof of the cached count
 */
public record TurnOutput(byte[] plain, Bytes32 id, PrefixChain.Proof proof) {
  private static final String FIELD = ",\"prefix\":\"%s\"}";
  private static final Pattern PARSED_FIELD = Pattern.compile(",\"prefix\":\"([0-9a-f]{192})\"}");
  private static final int FIELD_BYTES = FIELD.formatted("").length() + 6 * Bytes32.SIZE;

  /** Empty if the output does not end with the field. */
  public static Optional<TurnOutput> parse(byte[] output) {
    int start = output.length - FIELD_BYTES;
    Matcher field =
        PARSED_FIELD.matcher(start > 0 ? new String(output, start, FIELD_BYTES, UTF_8) : "");
    if (!field.matches()) {
      return Optional.empty();
    }
    byte[] plain = Arrays.copyOf(output, start + 1);
    plain[start] = '}';
    byte[] hashes = HexFormat.of().parseHex(field.group(1));
    return Optional.of(
        new TurnOutput(
            plain,
            Bytes32.of(hashes, 0),
            new PrefixChain.Proof(
                Bytes32.of(hashes, Bytes32.SIZE), Bytes32.of(hashes, 2 * Bytes32.SIZE))));
  }

  public byte[] encode() {
    byte[] hashes = Bytes.start().raw(id).raw(proof.block()).raw(proof.next()).toArray();
    return Bytes.start()
        .raw(Arrays.copyOf(plain, plain.length - 1))
        .utf8(FIELD.formatted(HexFormat.of().formatHex(hashes)))
        .toArray();
  }
}
