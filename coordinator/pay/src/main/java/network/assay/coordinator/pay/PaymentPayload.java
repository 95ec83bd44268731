package network.assay.coordinator.pay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import tools.jackson.databind.JsonNode;

/**
 * A client's payment, from the header {@value X402#SIGNATURE}.
 *
 * @param accepted the offered payment requirements that the client chose
 * @param payload the scheme-specific data
 * @param extensions the client's extension data, which is untrusted like all the rest
 * @param identifier the client's own id for this payment, if it gave one
 * @param hash the header's hash, by which a repeated payment is recognized
 */
public record PaymentPayload(
    Requirements accepted,
    JsonNode payload,
    JsonNode extensions,
    Optional<String> identifier,
    Bytes32 hash) {
  static final String IDENTIFIER = "payment-identifier";

  /** Parses an untrusted header value. */
  public static PaymentPayload decode(String header) {
    JsonNode in = X402.decode(header);
    return read(in, Keccak.hash(header.getBytes(UTF_8)));
  }

  public static PaymentPayload read(JsonNode in) {
    return read(in, Keccak.hash(X402.JSON.writeValueAsBytes(in)));
  }

  private static PaymentPayload read(JsonNode in, Bytes32 hash) {
    if (in.path("x402Version").asInt(0) != X402.VERSION) {
      throw new ProtocolException(
          "INVALID_PAYMENT", "x402Version " + X402.VERSION, in.path("x402Version").toString());
    }
    JsonNode payload = in.path("payload");
    if (!payload.isObject()) {
      throw new ProtocolException("INVALID_PAYMENT", "an object payload", payload.getNodeType());
    }
    return new PaymentPayload(
        Requirements.read(in.path("accepted")),
        payload,
        in.path("extensions"),
        identifier(in),
        hash);
  }

  private static Optional<String> identifier(JsonNode in) {
    JsonNode id = in.path("extensions").path(IDENTIFIER).path("info").path("id");
    if (id.isMissingNode()) {
      return Optional.empty();
    }
    if (!id.isString() || !id.stringValue().matches("[A-Za-z0-9_-]{16,128}")) {
      throw new ProtocolException(
          "INVALID_PAYMENT", "a payment identifier of 16 to 128 letters, digits, - and _", "other");
    }
    return Optional.of(id.stringValue());
  }
}
