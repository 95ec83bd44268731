package network.assay.coordinator.app;

import io.grpc.BindableService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.NodeCertificate;
import network.assay.coordinator.app.agents.AgentChallengeService;
import network.assay.coordinator.app.agents.AgentObjectService;
import network.assay.coordinator.app.agents.AgentServer;
import network.assay.coordinator.app.agents.AgentService;
import network.assay.coordinator.app.agents.AssignmentHub;
import network.assay.coordinator.app.agents.Deliveries;
import network.assay.coordinator.app.agents.Presence;
import network.assay.coordinator.app.agents.SessionService;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.figures.OnlineTimeRecorder;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.offers.DeviceConfirmations;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.placement.AcceptRequests;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.LeaseManager;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;

/** The gRPC server for node agents, and the tasks that keep agents and devices up to date. */
@Configuration(proxyBeanMethods = false)
@Import({
  Deliveries.class,
  AgentService.class,
  AgentObjectService.class,
  AgentChallengeService.class
})
class AgentConfiguration {
  @Bean
  SessionService sessions(
      Database database, ChangeNotifier notifier, Deployment at, LongSupplier clockMs) {
    return new SessionService(database, notifier, at.markets(), clockMs);
  }

  @Bean
  PeriodicTask sessionDevicesTask(PeriodicTasks tasks, SessionService sessions) {
    return tasks.background("session devices", Duration.ofSeconds(2), sessions::shareDevices);
  }

  @Bean
  PeriodicTask sessionAsksTask(
      PeriodicTasks tasks,
      SessionService sessions,
      @Qualifier("sessionDevicesTask") PeriodicTask share) {
    PeriodicTask task =
        tasks.background("session asks", Duration.ofSeconds(1), sessions::serveForwarded);
    sessions.listen(share::trigger, task::trigger);
    return task;
  }

  /** The event precedes the end of the agents' streams. */
  @Bean
  ApplicationListener<ContextClosedEvent> sessionsDrain(SessionService sessions) {
    return _ -> sessions.finishForwarded();
  }

  @Bean
  Presence presence(
      Database database,
      OfferService offers,
      AcceptRequests accepts,
      ChangeNotifier notifier,
      AssignmentHub hub,
      LongSupplier clockMs) {
    var presence = new Presence(database, offers, accepts, notifier, clockMs);
    hub.onPresence(presence::here, presence::gone);
    return presence;
  }

  @Bean
  PeriodicTask assignmentTask(PeriodicTasks tasks, Deliveries deliveries, ChangeNotifier notifier) {
    PeriodicTask task = tasks.monitored("assignments", Duration.ofSeconds(2), deliveries::step);
    notifier.add(deliveries.listener(task::trigger));
    return task;
  }

  @Bean
  PeriodicTask uptimeTask(
      PeriodicTasks tasks,
      Database database,
      LeaseManager leases,
      AssignmentHub hub,
      Optional<InferenceModule> inference) {
    Supplier<Set<Address>> sellingTokens =
        () -> inference.map(module -> module.offers().sellingDevices()).orElse(Set.of());
    var seen = new OnlineTimeRecorder(database, leases.holder(), hub::devices, sellingTokens);
    return tasks.background("seen", Duration.ofSeconds(5), seen::step);
  }

  @Bean
  DeviceConfirmations confirmations(
      Database database, Chain chain, OfferService offers, ChangeNotifier notifier) {
    return new DeviceConfirmations(
        database,
        chain,
        devices -> {
          devices.forEach(offers::refresh);
          notifier.publish("device", devices.stream().map(Address::hex).toList());
        });
  }

  @Bean
  PeriodicTask confirmationTask(PeriodicTasks tasks, Lease leader, DeviceConfirmations devices) {
    return tasks.monitored("confirmations", Duration.ofSeconds(1), leader.whileHeld(devices::step));
  }

  @Bean
  @DependsOn("presence")
  AgentServer agentServer(
      CoordinatorConfig config, List<BindableService> services, NodeCertificate certificate) {
    return new AgentServer(services, certificate, config.grpcHost(), config.grpcPort());
  }
}
