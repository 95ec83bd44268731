package network.assay.oracle.node.preflight;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.contracts.service.preflight.Finding;
import network.assay.oracle.node.config.OracleConfig;

/** Finds another process that proves this node's TLS key at one of its published addresses. */
record SecondProcess(OracleConfig config, Address key, Bytes32 pin, Duration timeout) {
  /**
   * The nodes of a failover pair share their keys, and their database admits one at a time. If a
   * node runs in this folder, any address may lead back to it, and its lock stops a second one.
   */
  Optional<Finding> find() {
    if (config.pair().isPresent() || isRunningHere()) {
      return Optional.empty();
    }
    return addresses().stream()
        .filter(at -> OracleProbe.dial(at, pin, timeout))
        .findFirst()
        .map(SecondProcess::refusal);
  }

  private static Finding refusal(HostPort at) {
    return Finding.stop(
        "second process",
        "another process answers with this node's TLS key at " + at,
        "two nodes with one key can lose its stake. Keep only the one with the newest data");
  }

  /** An old copy has not saved the new address, and a moved node may be described there already. */
  private List<HostPort> addresses() {
    Stream<Optional<NetworkDescription>> descriptions =
        Stream.of(
            config.network().flatMap(this::current),
            DescribedOracles.read(config.dataFolder().resolve(DescribedOracles.COPY)),
            DescribedOracles.read(
                config.deploymentFile().resolveSibling(NetworkDescription.FILE_NAME)));
    return descriptions
        .flatMap(Optional::stream)
        .flatMap(description -> description.oracles().stream())
        .filter(oracle -> oracle.key().equals(key))
        .map(NetworkDescription.Oracle::ingress)
        .distinct()
        .toList();
  }

  /** The description's server must not be able to prevent a start. */
  private Optional<NetworkDescription> current(String network) {
    return CompletableFuture.supplyAsync(
            () -> Optional.of(NetworkAddress.parse(network).load()), Thread::startVirtualThread)
        .orTimeout(timeout.toSeconds(), TimeUnit.SECONDS)
        .exceptionally(_ -> Optional.empty())
        .join();
  }

  /** Only the store's lock tells a running node's folder from a copy of it. */
  private boolean isRunningHere() {
    try (FileChannel lock = FileChannel.open(config.dataFolder().resolve("oracle.db.lock"))) {
      return lock.tryLock(0, Long.MAX_VALUE, true) == null;
    } catch (OverlappingFileLockException _) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
