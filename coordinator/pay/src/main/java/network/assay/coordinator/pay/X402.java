package network.assay.coordinator.pay;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Base64;
import network.assay.contracts.protocol.ProtocolException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The header names and header encoding of x402 version 2 over HTTP. */
public final class X402 {
  public static final int VERSION = 2;

  public static final String REQUIRED = "PAYMENT-REQUIRED";
  public static final String SIGNATURE = "PAYMENT-SIGNATURE";
  public static final String RESPONSE = "PAYMENT-RESPONSE";

  /** The longest payment header. It is below the HTTP server's limit for all headers together. */
  public static final int HEADER_CHARS_MAX = 12 * 1024;

  static final JsonMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          // leaves room for the JSON Schemas that extensions embed
                          .maxNestingDepth(16)
                          .maxStringLength(HEADER_CHARS_MAX)
                          .maxNumberLength(80)
                          .build())
                  .build())
          .build();

  private X402() {}

  static String encode(JsonNode message) {
    return Base64.getEncoder().encodeToString(JSON.writeValueAsBytes(message));
  }

  /** Decodes a header. Throws INVALID_PAYMENT if it is too long or not a JSON object in Base64. */
  static JsonNode decode(String header) {
    if (header.length() > HEADER_CHARS_MAX) {
      throw new ProtocolException(
          "INVALID_PAYMENT", "at most " + HEADER_CHARS_MAX + " characters", header.length());
    }
    try {
      JsonNode node = JSON.readTree(Base64.getDecoder().decode(header.getBytes(US_ASCII)));
      if (node.isObject()) {
        return node;
      }
    } catch (IllegalArgumentException | JacksonException e) {
      throw new ProtocolException(
          "INVALID_PAYMENT", "a JSON object in Base64", String.valueOf(e.getMessage()));
    }
    throw new ProtocolException("INVALID_PAYMENT", "a JSON object", "something else");
  }
}
