package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import tools.jackson.databind.JsonNode;

/**
 * An OpenAI request to pay for.
 *
 * @param route such as {@code /v1/chat/completions}
 * @param body the request as JSON; its {@code model} is a name or a model id
 * @param audit whether the response is always audited, for the audit fee
 * @param device the only device that may serve it; empty for the cheapest one
 */
public record ApiRequest(String route, byte[] body, boolean audit, Optional<Address> device) {
  public static ApiRequest of(String route, String json) {
    return new ApiRequest(route, json.getBytes(UTF_8), false, Optional.empty());
  }

  /** This request with an audit. */
  public ApiRequest audited() {
    return new ApiRequest(route, body, true, device);
  }

  ApiRequest withBody(JsonNode json) {
    return new ApiRequest(route, MarketApi.JSON.writeValueAsBytes(json), audit, device);
  }

  /** This request for one device only. */
  public ApiRequest pinnedTo(Address only) {
    return new ApiRequest(route, body, audit, Optional.of(only));
  }
}
