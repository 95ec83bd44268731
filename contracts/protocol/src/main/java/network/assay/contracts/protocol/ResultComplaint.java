package network.assay.contracts.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Optional;

/**
 * The data (note) that a consumer attaches to an on-chain challenge of its result. It reveals the
 * Order's one-time secret key, so that anyone can decrypt the result (docs/PROTOCOL.md §10).
 */
public record ResultComplaint(Bytes32 secret) {
  private static final byte[] TAG = "assay/complaint/result/v1".getBytes(UTF_8);

  public byte[] note() {
    return Bytes.start().raw(TAG).raw(secret).toArray();
  }

  /** Parses an untrusted challenge note, or returns empty if it is not a result complaint. */
  public static Optional<ResultComplaint> read(byte[] note) {
    boolean isOne =
        note.length == TAG.length + Bytes32.SIZE
            && Arrays.equals(note, 0, TAG.length, TAG, 0, TAG.length);
    return isOne
        ? Optional.of(
            new ResultComplaint(
                Bytes32.of(Arrays.copyOfRange(note, TAG.length, TAG.length + Bytes32.SIZE))))
        : Optional.empty();
  }

  /** Omits the secret, which must stay private until the note is on chain. */
  @Override
  public String toString() {
    return "ResultComplaint";
  }
}
