package network.assay.agent.app.inference.journal;

import com.google.protobuf.ByteString;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.wire.ResponseOpening;

/**
 * The content of a stored response, against which the journal can store the next turn's.
 *
 * @param depth how many earlier responses are needed to read it
 */
public record StoredTurn(Bytes32 request, ByteString payload, ByteString transcript, int depth) {
  /** Every so many turns are stored whole, which bounds the work of reading one. */
  private static final int CHAIN_MAX = 32;

  public static StoredTurn of(Bytes32 request, ResponseOpening content, Optional<StoredTurn> base) {
    return new StoredTurn(
        request,
        content.getPayload(),
        content.getTranscript(),
        base.filter(StoredTurn::canBeBase).map(each -> each.depth + 1).orElse(0));
  }

  /** A turn whose successor is stored whole. */
  public static StoredTurn withoutContent(Bytes32 request) {
    return new StoredTurn(request, ByteString.EMPTY, ByteString.EMPTY, CHAIN_MAX);
  }

  boolean canBeBase() {
    return depth + 1 < CHAIN_MAX;
  }

  public long bytes() {
    return (long) payload.size() + transcript.size();
  }

  /** The content of a later turn without what it repeats of this one. */
  ResponseOpening subtractFrom(ResponseOpening later) {
    return later.toBuilder()
        .setPayload(ByteDelta.of(payload, later.getPayload()))
        .setTranscript(ByteDelta.of(transcript, later.getTranscript()))
        .build();
  }

  static ResponseOpening restore(ResponseOpening base, ResponseOpening rest) {
    return rest.toBuilder()
        .setPayload(ByteDelta.apply(base.getPayload(), rest.getPayload()))
        .setTranscript(ByteDelta.apply(base.getTranscript(), rest.getTranscript()))
        .build();
  }
}
