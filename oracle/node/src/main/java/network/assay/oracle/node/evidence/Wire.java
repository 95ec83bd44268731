package network.assay.oracle.node.evidence;

import com.google.protobuf.ByteString;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.store.EvidenceStore.StoredStruct;

/** Converts protocol values to and from gRPC messages, and rejects malformed ones. */
public final class Wire {
  /** The size limit of a signed struct: 20 ABI words of 32 bytes. */
  private static final int WORDS_BYTES_MAX = 20 * 32;

  private Wire() {}

  public static SignedStruct struct(TypedStruct body, Signature signature) {
    return struct(body.words(), signature);
  }

  public static SignedStruct struct(byte[] words, Signature signature) {
    return SignedStruct.newBuilder()
        .setWords(ByteString.copyFrom(words))
        .setSignature(ByteString.copyFrom(signature.toArray()))
        .build();
  }

  public static SignedStruct struct(StoredStruct stored) {
    return struct(stored.words(), stored.signature());
  }

  public static StoredStruct stored(SignedWords signed) {
    return new StoredStruct(signed.words(), signed.signature());
  }

  public static SignedWords words(SignedStruct message) {
    if (message.getWords().size() > WORDS_BYTES_MAX) {
      throw new ProtocolException(
          "TOO_LONG", WORDS_BYTES_MAX + " bytes of message", message.getWords().size());
    }
    return new SignedWords(
        message.getWords().toByteArray(), Signature.of(message.getSignature().toByteArray()));
  }

  public static Bytes32 bytes32(ByteString bytes) {
    return Bytes32.of(bytes.toByteArray());
  }

  public static ByteString bytes(Bytes32 value) {
    return ByteString.copyFrom(value.toArray());
  }
}
