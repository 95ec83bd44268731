package network.assay.testchain.bench.busy.roles;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.service.network.NetworkAddress;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The coordinator, which starts its own PostgreSQL. */
public record CoordinatorRole(RoleProcess process, int port) {
  static final int PORTS = 2;

  void start(ProtocolTeam team) {
    process.setVariable("ASSAY_NETWORK", team.description());
    process.run("coordinator init --folder . --address 127.0.0.1:" + port);
    team.fund(process.account("data/coordinator.key"));
    process.start("coordinator up --config coordinator.json");
    process.await("start", () -> offers().isPresent());
  }

  public String url() {
    return "http://127.0.0.1:" + port;
  }

  /** What providers and consumers join. */
  public String networkAddress(ProtocolTeam team) {
    return url() + "#" + NetworkAddress.parse(team.description().toString()).load().id();
  }

  Optional<JsonNode> offerAtFull(Address device) {
    return offers().stream()
        .flatMap(JsonNode::valueStream)
        .filter(offer -> Address.fromHex(offer.path("device").asString()).equals(device))
        .filter(offer -> offer.path("tier").asString("").equals(InferenceTier.FULL.label()))
        .filter(offer -> offer.path("rules").asInt(0) >= InferenceRules.RATIOS)
        .findFirst();
  }

  private Optional<JsonNode> offers() {
    return LocalHttp.get(port, "/v1/inference/offers")
        .map(body -> JsonMapper.shared().readTree(body).path("offers"));
  }
}
