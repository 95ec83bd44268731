package network.assay.coordinator.client.service.internal;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.backup.internal.WalletCipher;
import network.assay.coordinator.client.rental.internal.RentalFile;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The coordinator's routes for one service. */
public record ServiceApi(CoordinatorApi api, Address wallet, String name) {
  static final String BLOCKED = "BLOCKED";

  /** The service as the coordinator sees it now. */
  public record View(JsonNode json) {
    public String address() {
      return printable(json.path("address"));
    }

    long chainTimeS() {
      return json.path("chainTimeS").asLong(0);
    }

    /** A missing node for a rental that is not served. */
    public JsonNode machine(String orderHash) {
      return json.path("machines")
          .valueStream()
          .filter(machine -> machine.path("orderHash").asString("").equals(orderHash))
          .findFirst()
          .orElse(MissingNode.getInstance());
    }

    public String limits() {
      return "The coordinator allows it %d connections, %d requests a second and %.1f MB/s."
          .formatted(
              json.path("connectionsMax").asInt(0),
              json.path("requestsPerS").asInt(0),
              json.path("bytesPerS").asLong(0) / 1e6);
    }

    public void requireNotBlocked() {
      if (json.path("blocked").asBoolean(false)) {
        throw new ConsumerException(
            BLOCKED, "The coordinator's operator has blocked this service.");
      }
    }

    public void requireRoom() {
      String lack = printable(json.path("lackOfRoom"));
      if (!lack.isEmpty()) {
        throw new ConsumerException("NO_ROOM", lack);
      }
    }
  }

  public View view() {
    try {
      return new View(api.get(route()));
    } catch (ConsumerException e) {
      if (e.reason().equals("NO_SUCH_PAGE")) { // An earlier release has no such route.
        throw new ConsumerException("NO_SERVICES", "This coordinator offers no services.", e);
      }
      throw e;
    }
  }

  /**
   * Refuses a domain that DNS does not give to this service, and names the records that it needs.
   */
  public void requireProof(String domain) {
    JsonNode proof = proof(domain);
    if (!proof.path("verdict").asString("").equals("PROVEN")) {
      throw new ConsumerException(
          "DOMAIN_NOT_PROVEN",
          """
          The coordinator finds no proof for %1$s. Add these DNS records, and try again:
            %2$s.  TXT    "%3$s"
            %1$s.  CNAME  %3$s.\
          """
              .formatted(
                  domain, ServiceTerms.proofRecord(domain), printable(proof.path("recordValue"))));
    }
  }

  /** Throws BLOCKED for a blocked domain. */
  JsonNode proof(String domain) {
    JsonNode proof = api.get(route() + "/domains/" + domain);
    if (proof.path("verdict").asString("").equals(BLOCKED)) {
      throw new ConsumerException(
          BLOCKED, "The coordinator's operator has blocked " + domain + ".");
    }
    return proof;
  }

  /** Why a running machine fails this health path. Empty if it passes, or cannot be asked. */
  public Optional<String> healthFailure(RentalFile rental, String path) {
    try {
      JsonNode result =
          api.post(
              "/v1/rentals/" + rental.orderHash() + "/health",
              CoordinatorApi.JSON
                  .createObjectNode()
                  .put("token", rental.token())
                  .put("path", path));
      return Optional.of(printable(result.path("detail")))
          .filter(_ -> !result.path("passed").asBoolean(false));
    } catch (ConsumerException e) {
      if (e.reason().equals("NOT_RUNNING") || WalletCipher.isUnsupported(e.reason())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private String route() {
    return "/v1/services/" + wallet.hex() + "/" + name;
  }

  public static String printable(JsonNode text) {
    return PrintableText.of(text.asString(""), " ");
  }
}
