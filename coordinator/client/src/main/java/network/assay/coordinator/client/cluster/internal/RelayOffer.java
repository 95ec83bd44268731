package network.assay.coordinator.client.cluster.internal;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import tools.jackson.databind.JsonNode;

/**
 * What a coordinator says of the relay for a wallet's next cluster.
 *
 * @param lackOfRoom why there would be none; empty if there would
 */
public record RelayOffer(String publicKey, long bytesPerS, String lackOfRoom, long chainTimeS) {
  public static RelayOffer ask(CoordinatorApi api, Address wallet) {
    try {
      JsonNode view = api.get("/v1/clusters/" + wallet.hex());
      return new RelayOffer(
          view.path("publicKey").asString(""),
          view.path("bytesPerS").asLong(0),
          PrintableText.of(view.path("lackOfRoom").asString(""), " "),
          view.path("chainTimeS").asLong(0));
    } catch (ConsumerException e) {
      // An earlier coordinator does not know the route.
      throw e.reason().matches("NOT_FOUND|HTTP_404")
          ? new ConsumerException("NO_CLUSTERS", "This coordinator relays no clusters.", e)
          : e;
    }
  }

  public void requireRoom() {
    if (!lackOfRoom.isEmpty()) {
      throw new ConsumerException("NO_RELAY", lackOfRoom);
    }
  }
}
