package network.assay.coordinator.pay;

import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The payment options of a 402 response, sent in the header {@value X402#REQUIRED}.
 *
 * @param error a human-readable reason why the request was not served
 * @param url the resource's URL
 * @param model the model that the request names, for catalogs; empty for none
 */
public record PaymentRequired(
    String error,
    String url,
    String description,
    String mimeType,
    List<Requirements> accepts,
    String model) {
  private static final String IDENTIFIER_SCHEMA =
      """
      {"$schema":"https://json-schema.org/draft/2020-12/schema","type":"object","properties":\
      {"required":{"type":"boolean"},"id":{"type":"string","minLength":16,"maxLength":128}},\
      "required":["required"]}\
      """;

  /** The JSON Schema of the approval extension, in which a client sends its signed permit. */
  private static final String APPROVAL_SCHEMA =
      """
      {"$schema":"https://json-schema.org/draft/2020-12/schema","type":"object","required":\
      ["from","asset","spender","amount","nonce","deadline","signature","version"]}\
      """;

  public PaymentRequired {
    accepts = List.copyOf(accepts);
  }

  public PaymentRequired(
      String error, String url, String description, String mimeType, List<Requirements> accepts) {
    this(error, url, description, mimeType, accepts, "");
  }

  public String encode() {
    ObjectNode out = X402.JSON.createObjectNode();
    out.put("x402Version", X402.VERSION);
    out.put("error", error);
    out.putObject("resource")
        .put("url", url)
        .put("description", description)
        .put("mimeType", mimeType);
    ArrayNode ways = out.putArray("accepts");
    accepts.forEach(way -> way.write(ways.addObject()));
    ObjectNode extensions = out.putObject("extensions");
    ObjectNode identifier = extensions.putObject(PaymentPayload.IDENTIFIER);
    identifier.putObject("info").put("required", false);
    identifier.set("schema", X402.JSON.readTree(IDENTIFIER_SCHEMA));
    if (accepts.stream().anyMatch(way -> way.scheme().equals(UptoPayment.SCHEME))) {
      ObjectNode approval = extensions.putObject(UptoPayment.APPROVAL);
      approval.putObject("info").put("version", "1");
      approval.set("schema", X402.JSON.readTree(APPROVAL_SCHEMA));
    }
    Discovery.of(url, model).ifPresent(discovery -> extensions.set(Discovery.EXTENSION, discovery));
    return X402.encode(out);
  }
}
