package network.assay.agent.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import network.assay.agent.app.link.Endpoint;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.support.AtomicWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Learns where new committee members listen from the network's description. Their TLS pins come
 * from the chain, and a configured address always wins.
 */
final class DescribedOracles {
  private static final Logger LOG = LoggerFactory.getLogger(DescribedOracles.class);

  private final Optional<NetworkAddress> network;

  /** The latest description, for a restart while its server is down. */
  private final Path copy;

  private volatile List<NetworkDescription.Oracle> described = List.of();
  private String failure = "";

  DescribedOracles(Optional<String> network, Path dataFolder) {
    this.network = network.map(NetworkAddress::parse);
    this.copy = dataFolder.resolve("latest-network.json");
    if (network.isPresent() && Files.exists(copy)) {
      try {
        described = new NetworkAddress(copy.toString(), Optional.empty()).load().oracles();
      } catch (ConfigProblem e) {
        warn(e);
      }
    }
  }

  @Scheduled(fixedDelay = 30, timeUnit = TimeUnit.SECONDS)
  void refresh() {
    if (network.isEmpty()) {
      return;
    }
    try {
      NetworkDescription latest = network.get().load();
      if (!latest.oracles().equals(described)) {
        described = latest.oracles();
        AtomicWriter.PRIVATE.write(copy, latest.toJson());
      }
      failure = "";
    } catch (ConfigProblem | IOException e) {
      warn(e);
    }
  }

  private void warn(Exception cause) {
    String reason = String.valueOf(cause.getMessage());
    if (!reason.equals(failure)) {
      LOG.warn("The oracles' addresses cannot be updated. {}", reason);
    }
    failure = reason;
  }

  Map<Address, Endpoint> with(Map<Address, Endpoint> configured) {
    Map<Address, Endpoint> all = new LinkedHashMap<>(configured);
    described.forEach(
        oracle -> all.putIfAbsent(oracle.key(), Endpoint.parse(oracle.ingress().toString())));
    return all;
  }
}
