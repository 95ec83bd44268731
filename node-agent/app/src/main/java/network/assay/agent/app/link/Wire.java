package network.assay.agent.app.link;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.util.function.Function;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.support.PrintableText;
import network.assay.contracts.wire.SignedStruct;

/** Converts between the protocol's types and protobuf, checking lengths before parsing. */
public final class Wire {
  private static final int DESCRIPTION_CHARS_MAX = 300;

  private Wire() {}

  public static SignedStruct signed(Signed<?> signed) {
    return struct(signed.message(), signed.signature());
  }

  public static SignedStruct struct(TypedStruct message, Signature signature) {
    return SignedStruct.newBuilder()
        .setWords(ByteString.copyFrom(message.words()))
        .setSignature(ByteString.copyFrom(signature.toArray()))
        .build();
  }

  /** Parses a peer's signed struct. The exception names the peer and the problem. */
  public static <T extends TypedStruct> Signed<T> read(
      String peer, SignedStruct struct, StructType type, Function<byte[], T> reader)
      throws PortException {
    try {
      return new Signed<>(
          words(struct, type, reader), Signature.of(struct.getSignature().toByteArray()));
    } catch (ProtocolException e) {
      throw new PortException(
          "%s responded with an invalid %s: %s".formatted(peer, type.name(), e.getMessage()), e);
    }
  }

  /** Parses only the struct's content, and ignores its signature. */
  static <T extends TypedStruct> T words(
      SignedStruct struct, StructType type, Function<byte[], T> reader) {
    if (struct.getWords().size() != type.wordsLength()) {
      throw new ProtocolException(
          "WRONG_LENGTH",
          type.wordsLength() + " bytes of " + type.name(),
          struct.getWords().size());
    }
    return reader.apply(struct.getWords().toByteArray());
  }

  static PortException failed(String peer, StatusRuntimeException e) {
    return failed(peer, e.getStatus(), e);
  }

  public static PortException failed(String peer, StatusException e) {
    return failed(peer, e.getStatus(), e);
  }

  private static PortException failed(String peer, Status status, Exception cause) {
    String description = String.valueOf(status.getDescription());
    int length = Math.min(description.length(), DESCRIPTION_CHARS_MAX);
    // The peer's text is logged, so remove line breaks and terminal control characters.
    String printable = PrintableText.of(description.substring(0, length), " ");
    String message = peer + ": " + status.getCode() + " " + printable;
    return switch (status.getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED -> PortException.unreachable(message, cause);
      default -> new PortException(message, cause);
    };
  }
}
