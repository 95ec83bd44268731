package network.assay.agent.app;

import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import network.assay.agent.app.link.Channels;
import network.assay.agent.app.link.Endpoint;
import network.assay.agent.app.link.MovingChannel;
import network.assay.agent.app.link.PinnedChannels;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.AgentEndpoint;
import network.assay.contracts.service.network.OracleProbe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Where the oracles and the coordinator listen: as configured, or else as the network's description
 * says. No TLS pin is taken from the description.
 */
final class NetworkAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkAddresses.class);

  private final AgentSettings.CoordinatorAt coordinator;
  private final Supplier<Map<Address, Bytes32>> pins;
  private final OracleProbe probe;
  private final DescribedOracles described;
  private volatile Map<Address, Endpoint> configuredOracles;
  private volatile Optional<AgentEndpoint> describedCoordinator;
  private volatile List<AddressOverride> stale = List.of();

  /** Downloads the description only if no file names the coordinator. */
  NetworkAddresses(
      AgentSettings settings, Supplier<Map<Address, Bytes32>> pins, OracleProbe probe) {
    Path initial = settings.deploymentFile().resolveSibling(NetworkDescription.FILE_NAME);
    this.coordinator = settings.coordinator();
    this.pins = pins;
    this.probe = probe;
    this.described =
        new DescribedOracles(settings.network(), initial, settings.dataFolder(), pins, probe);
    this.configuredOracles = settings.oracleEndpoints();
    this.describedCoordinator = described.latest().flatMap(NetworkDescription::agentEndpoint);
    if (coordinator.address().isEmpty() && describedCoordinator.isEmpty()) {
      describedCoordinator =
          saved(initial)
              .or(() ->
                  agentEndpoint(NetworkAddress.parse(settings.network().orElseThrow()).load()));
    }
  }

  private static Optional<AgentEndpoint> saved(Path file) {
    return Files.exists(file)
        ? new NetworkAddress(file.toString(), Optional.empty()).load().agentEndpoint()
        : Optional.empty();
  }

  /** The team's file names only a coordinator's URL. That coordinator knows its own endpoint. */
  static Optional<AgentEndpoint> agentEndpoint(NetworkDescription given) {
    return given
        .agentEndpoint()
        .or(() ->
            given
                .coordinator()
                .map(url -> new NetworkAddress("" + url.resolve("/"), Optional.of(given.id())))
                .flatMap(address -> address.load().agentEndpoint()));
  }

  @Scheduled(fixedDelay = 30, timeUnit = TimeUnit.SECONDS)
  void refresh() {
    described.refresh();
    try {
      described.latest().ifPresent(this::follow);
    } catch (ConfigProblem | RpcException e) {
      LOG.debug("The known addresses stay in use: {}", e.getMessage());
    }
  }

  private void follow(NetworkDescription latest) {
    stale =
        AddressOverride.find(coordinator.address(), configuredOracles, latest).stream()
            .filter(this::isStale)
            .toList();
    if (coordinator.address().isEmpty()) {
      agentEndpoint(latest)
          .filter(this::hasMovedTo)
          .ifPresent(next -> describedCoordinator = Optional.of(next));
    }
  }

  /** As for an oracle, a description cannot replace an address that works. */
  private boolean hasMovedTo(AgentEndpoint next) {
    return describedCoordinator
            .filter(known -> known.equals(next) || answers(known.address(), coordinator.pin()))
            .isEmpty()
        && answers(next.address(), coordinator.pin());
  }

  private boolean isStale(AddressOverride override) {
    Bytes32 pin =
        override.oracle().isPresent() ? pins.get().get(override.oracle().get()) : coordinator.pin();
    return pin != null
        && !answers(override.configured(), pin)
        && answers(override.described(), pin);
  }

  private boolean answers(String address, Bytes32 pin) {
    Endpoint at = Endpoint.parse(address);
    return probe.answers(new HostPort(at.host(), at.port()), pin);
  }

  /** Takes the setting {@code oracles} as it is now, and adds the described oracles. */
  Map<Address, Endpoint> oraclesWith(Map<Address, Endpoint> configured) {
    configuredOracles = configured;
    Map<Address, Endpoint> all = new LinkedHashMap<>(configured);
    described
        .oracles()
        .forEach(
            oracle -> all.putIfAbsent(oracle.key(), Endpoint.parse(oracle.ingress().toString())));
    return all;
  }

  Endpoint coordinator() {
    return coordinator
        .address()
        .or(() -> describedCoordinator.map(AgentEndpoint::address))
        .map(Endpoint::parse)
        .orElseThrow(() ->
            new ConfigProblem(
                "The network's description names no coordinator for agents. Set 'coordinator.address'."));
  }

  ManagedChannel openCoordinator(Channels channels) {
    return new MovingChannel(this::coordinator, at -> channels.open(at, coordinator.pin()));
  }

  /** The relay of services has another port on the coordinator's host, and the same key. */
  ManagedChannel openServiceRelay(int port) {
    return new MovingChannel(
        () -> new Endpoint(coordinator().host(), port),
        at -> PinnedChannels.openRelay(at, coordinator.pin()));
  }

  HealthReading health() {
    String advice =
        stale.stream()
            .map(each -> each.describe() + ". Only the latter answers, so remove yours.")
            .collect(Collectors.joining(" "));
    return advice.isEmpty() ? described.health() : HealthReading.degraded(advice);
  }
}
