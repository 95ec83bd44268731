package network.assay.oracle.node.app;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.wire.OracleStatus;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.metrics.Metrics;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves the node's health and metrics to the operator's monitoring tools. */
@RestController
class HealthController {
  private final OracleEngine engine;

  HealthController(OracleEngine engine) {
    this.engine = engine;
  }

  /** The body of {@code /health} and the output of {@code assay oracle status --json}. */
  record View(
      String health,
      List<String> reasons,
      Address oracle,
      long epoch,
      long height,
      int round,
      int peersConnected,
      long chainBlock) {
    static View of(OracleStatus status) {
      return new View(
          status.getHealth(),
          List.copyOf(status.getReasonsList()),
          Address.of(status.getOracle().toByteArray()),
          status.getEpoch(),
          status.getHeight(),
          status.getRound(),
          status.getPeersConnected(),
          status.getChainBlock());
    }
  }

  @GetMapping(path = "/health", produces = MediaType.APPLICATION_JSON_VALUE)
  ResponseEntity<View> health() {
    View view = View.of(engine.status());
    HttpStatus status = view.health().equals("UP") ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE;
    return ResponseEntity.status(status).body(view);
  }

  @GetMapping(path = "/metrics", produces = Metrics.CONTENT_TYPE)
  String metrics() {
    return engine.metrics().text();
  }
}
