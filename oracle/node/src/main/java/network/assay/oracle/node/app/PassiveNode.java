package network.assay.oracle.node.app;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.node.store.SharedStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP server of a failover pair's standby node. It reports itself as live but not ready. */
@RestController
final class PassiveNode {
  private static final Logger LOG = LoggerFactory.getLogger(PassiveNode.class);
  private static final long POLL_MS = 500;

  /** The body of every response, except those of Spring Actuator's endpoints. */
  record Status(String health, List<String> reasons, String detail) {}

  private final Status status;

  PassiveNode(Status status) {
    this.status = status;
  }

  /** Responds to every request with 503, so that a load balancer picks the active node. */
  @RequestMapping("/**")
  ResponseEntity<Status> any() {
    return ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE)
        .contentType(MediaType.APPLICATION_JSON)
        .body(status);
  }

  @Bean
  static HealthIndicator lease() {
    return () -> Health.outOfService().build();
  }

  private static ConfigurableApplicationContext serve(OracleConfig config, String active) {
    String reason = "passive: " + active + " is active, and this node is on standby";
    LOG.info("{}", reason);
    return OracleNode.application(config, PassiveNode.class)
        .singleton(new Status("PASSIVE", List.of(reason), reason))
        .run();
  }

  /** Blocks until this node holds the shared store's lease, reporting PASSIVE meanwhile. */
  static SharedStore awaitTurn(OracleConfig config, OracleConfig.Pair pair) {
    try {
      return connectAndWait(config, pair);
    } catch (StoreException e) {
      throw new OracleProblem(
          e.getMessage() + "; restart this node when the database is available", e);
    }
  }

  private static SharedStore connectAndWait(OracleConfig config, OracleConfig.Pair pair) {
    SharedStore store = SharedStore.connect(SharedStore.Access.of(pair));
    try {
      String self = hostName() + ", process " + ProcessHandle.current().pid();
      if (!store.take(self)) {
        try (var _ = serve(config, store.holder())) {
          while (!store.take(self)) {
            Thread.sleep(POLL_MS);
          }
        }
        LOG.info("this node takes over");
      }
      return store;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      store.close();
      throw new ConfigProblem("The node was interrupted while on standby.", e);
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return "a node";
    }
  }
}
