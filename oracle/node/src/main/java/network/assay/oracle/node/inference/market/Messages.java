package network.assay.oracle.node.inference.market;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.store.WindowStore;

/** Conversions of the gRPC messages of inference audits. */
public final class Messages {
  /** The largest opening, with room for the rest of an accusation. A full window is smaller. */
  public static final int BYTES_MAX = Payload.BODY_BYTES_MAX + Answer.BYTES_MAX + 64 * 1024;

  /** More than the seed hashes of the largest committee, or the path in the largest window. */
  private static final int HASHES_MAX = 32;

  private Messages() {}

  public static List<Bytes32> hashes(List<ByteString> values) {
    if (values.size() > HASHES_MAX) {
      throw Refusal.invalid("TOO_LONG", "A list has more than " + HASHES_MAX + " hashes.");
    }
    return values.stream().map(Wire::bytes32).toList();
  }

  public static List<ByteString> bytes(Collection<Bytes32> values) {
    return values.stream().map(Wire::bytes).toList();
  }

  /** Parses a message that this oracle stored. */
  public static <T> T stored(Parser<T> parser, byte[] bytes) {
    try {
      return parser.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new StoreException("A stored inference message is damaged.", e);
    }
  }

  /** Whether a stored request was acknowledged with this response. */
  public static boolean isResponse(WindowStore.Request stored, InferenceResponse response) {
    byte[] words = stored(SignedStruct.parser(), stored.response()).getWords().toByteArray();
    return Arrays.equals(words, response.words());
  }
}
