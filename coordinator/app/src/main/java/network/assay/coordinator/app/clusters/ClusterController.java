package network.assay.coordinator.app.clusters;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.problem.RefusedException;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Tells a consumer what it needs to order the nodes of a cluster. */
@RestController
public class ClusterController {
  public static final String NO_CLUSTERS = "This coordinator relays no clusters.";

  private final Optional<Relays> relays;
  private final Chain chain;

  public ClusterController(Optional<Relays> relays, Chain chain) {
    this.relays = relays;
    this.chain = chain;
  }

  @Schema(description = "The relay that a new cluster would get")
  record ClusterRelayView(
      @Schema(description = "Its X25519 public key, in Base64") String publicKey,
      @Schema(description = "What it forwards at most, for all nodes together") long bytesPerS,
      @Schema(description = "Why this wallet gets no further relay; empty if it does")
          String lackOfRoom,
      long chainTimeS) {}

  @Operation(summary = "The key and limits of the relay for a wallet's next cluster")
  @GetMapping("/v1/clusters/{wallet}")
  ClusterRelayView clusterRelay(@PathVariable("wallet") String wallet) {
    Relays all = relays.orElseThrow(() -> RefusedException.notFound("NO_CLUSTERS", NO_CLUSTERS));
    return new ClusterRelayView(
        all.publicKey(),
        all.config().bytesPerS(),
        all.lackOfRoom(Address.fromHex(wallet), "").orElse(""),
        chain.nowS());
  }
}
