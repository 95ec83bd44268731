package network.assay.coordinator.app;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import network.assay.contracts.client.HealthReading;
import network.assay.coordinator.app.agents.AgentServer;
import network.assay.coordinator.app.api.DrainingProtocol;
import network.assay.coordinator.app.api.RunningRequests;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.monitoring.CoordinatorHealth;
import network.assay.coordinator.app.services.ServiceHandOver;
import network.assay.coordinator.app.store.LeaseManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;

/**
 * Finishes the running answers of a coordinator that is about to stop. With a successor, it closes
 * its ports, which every load balancer understands. Without one, it refuses only new answers.
 */
final class CoordinatorDrain {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorDrain.class);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration DATABASE_TIMEOUT = Duration.ofSeconds(3);

  /** After the last answer: for other writes, and for the refunds of x402 purchases. */
  private static final Duration GRACE = Duration.ofSeconds(20);

  /** For what is left after the drain, such as long polls and event streams. */
  private static final Duration READS_TIMEOUT = Duration.ofSeconds(1);

  private final ConfigurableApplicationContext context;
  private final RunningRequests requests;
  private final LeaseManager leases;
  private final DrainingProtocol http;
  private boolean handedOver;

  CoordinatorDrain(ConfigurableApplicationContext context) {
    this.context = context;
    this.requests = context.getBean(RunningRequests.class);
    this.leases = context.getBean(LeaseManager.class);
    var web = (WebServerApplicationContext) context;
    var server = (TomcatWebServer) Objects.requireNonNull(web.getWebServer());
    this.http = (DrainingProtocol) server.getTomcat().getConnector().getProtocolHandler();
  }

  void run(Duration timeout) throws InterruptedException {
    Instant deadline = Instant.now().plus(timeout);
    context
        .getBean(DefaultLifecycleProcessor.class)
        .setTimeoutPerShutdownPhase(READS_TIMEOUT.toMillis());
    AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
    context
        .getBean(CoordinatorHealth.class)
        .add("stopping", () -> HealthReading.degraded("running answers: " + requests.answers()));
    attempt(leases::resign, Instant.now().plus(DATABASE_TIMEOUT));
    followSuccessor();
    boolean hadAnswers = requests.answers() > 0;
    if (hadAnswers) {
      LOG.info(
          "Stopping after the running answers ({}), in {} minutes at most. A second signal stops at once.",
          requests.answers(),
          timeout.toMinutes());
    }
    awaitRequests(deadline);
    http.closeIdleConnections();
    if (hadAnswers) {
      context
          .getBeanProvider(InferenceModule.class)
          .ifAvailable(inference -> attempt(inference::settleSessions, graceEnd(deadline)));
    }
    handOverServices(deadline.plus(GRACE));
    LOG.info("Stopping now. Answers that are still running: {}.", requests.answers());
  }

  /** It cannot be undone, so it comes last. */
  private void handOverServices(Instant deadline) throws InterruptedException {
    ServiceHandOver services = context.getBeanProvider(ServiceHandOver.class).getIfAvailable();
    if (services != null && leases.hasSuccessor()) {
      LOG.info("Stopping after the services' running requests, in 4 minutes at most.");
      services.run(() -> leases.hasSuccessor() && Instant.now().isBefore(deadline));
    }
  }

  private void awaitRequests(Instant deadline) throws InterruptedException {
    Instant end = graceEnd(deadline);
    do {
      followSuccessor();
      if (requests.answers() > 0) {
        end = graceEnd(deadline);
      } else {
        http.closeServerSocketGraceful();
      }
      Thread.sleep(POLL);
    } while (requests.all() > 0 && Instant.now().isBefore(end));
  }

  /**
   * Open connections stay, and each closes after its next response. If the successor stops too,
   * agents need their port again, or their rentals would go unbilled.
   */
  private void followSuccessor() {
    if (leases.hasSuccessor() != handedOver) {
      handedOver = !handedOver;
      AgentServer agents = context.getBean(AgentServer.class);
      if (handedOver) {
        LOG.info("Another coordinator takes over the duties and all new connections.");
        http.closeServerSocketGraceful();
        agents.refuseNewCalls();
      } else {
        LOG.info("The other coordinator is gone, so this one takes its duties back.");
        attempt(agents::acceptNewCalls, Instant.now().plus(DATABASE_TIMEOUT));
      }
    }
    requests.refuseNewAnswers(!handedOver);
  }

  private static Instant graceEnd(Instant deadline) {
    return Collections.min(List.of(Instant.now().plus(GRACE), deadline));
  }

  /** A database that fails or hangs must not hold up the stop. */
  private static void attempt(Runnable step, Instant until) {
    try {
      boolean _ =
          Thread.ofVirtual()
              .uncaughtExceptionHandler((_, e) -> LOG.warn("While stopping: {}", e.getMessage()))
              .start(step)
              .join(Duration.between(Instant.now(), until));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
