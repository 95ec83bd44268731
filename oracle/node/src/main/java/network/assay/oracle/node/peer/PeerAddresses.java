package network.assay.oracle.node.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.network.CommitteePins;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.oracle.node.config.OracleConfig;
import org.springframework.util.FileSystemUtils;

/**
 * The other oracles' addresses: those of the network's description, unless a setting overrides
 * them.
 */
public final class PeerAddresses {
  private final OracleConfig config;
  private final DescribedOracles described;
  private volatile List<OracleConfig.Peer> overrides;

  private PeerAddresses(OracleConfig config, AssayContracts contracts, Path copyFolder) {
    this.config = config;
    this.overrides = config.peers();
    Path initial = config.deploymentFile().resolveSibling(NetworkDescription.FILE_NAME);
    this.described =
        new DescribedOracles(
            config.network(), initial, copyFolder, new CommitteePins(contracts), OracleProbe::dial);
  }

  /** The addresses that the node last used. Reads only local files. */
  public static PeerAddresses saved(OracleConfig config, AssayContracts contracts) {
    return new PeerAddresses(config, contracts, config.dataFolder());
  }

  /**
   * The addresses that the node would use after reading the description now. Its files stay
   * unchanged.
   */
  public static PeerAddresses preview(OracleConfig config, AssayContracts contracts) {
    Path saved = config.dataFolder().resolve(DescribedOracles.COPY);
    try {
      Path scratch = Files.createTempDirectory("assay-check");
      try {
        if (Files.isReadable(saved)) {
          Files.copy(saved, scratch.resolve(DescribedOracles.COPY));
        }
        PeerAddresses addresses = new PeerAddresses(config, contracts, scratch);
        addresses.described.refresh();
        return addresses;
      } finally {
        FileSystemUtils.deleteRecursively(scratch);
      }
    } catch (IOException e) {
      throw new ConfigProblem("Cannot use a temporary folder: " + e.getMessage(), e);
    }
  }

  public DescribedOracles described() {
    return described;
  }

  /** Replaces the setting {@code peers}. */
  public void override(List<OracleConfig.Peer> peers) {
    overrides = List.copyOf(peers);
  }

  /** The peer ports of these members, and every override. The description cannot add other keys. */
  public Map<Address, PeerLinks.Endpoint> peers(Collection<Address> members) {
    Map<Address, PeerLinks.Endpoint> all = new TreeMap<>(PeerLinks.endpoints(overrides));
    for (Oracle oracle : described.oracles()) {
      if (members.contains(oracle.key())) {
        all.putIfAbsent(
            oracle.key(), new PeerLinks.Endpoint(oracle.peer().host(), oracle.peer().port()));
      }
    }
    return all;
  }

  /** The ingress ports at which a panel member asks for evidence. */
  public List<EvidenceClient.Source> evidenceSources() {
    Map<Address, EvidenceClient.Source> all = new LinkedHashMap<>();
    config.disputes().sources().forEach(source -> all.put(source.oracle(), source));
    for (Oracle oracle : described.oracles()) {
      HostPort at = oracle.ingress();
      all.putIfAbsent(oracle.key(), new EvidenceClient.Source(oracle.key(), at.host(), at.port()));
    }
    return List.copyOf(all.values());
  }

  /** A sentence for each override of these oracles that differs from the description. */
  public List<String> staleOverrides(Collection<Address> oracles) {
    List<OracleConfig.Peer> telemetry =
        config.telemetry().map(OracleConfig.Telemetry::peers).orElse(List.of());
    List<String> all = new ArrayList<>(stale("peers", overrides, Oracle::peer, oracles));
    all.addAll(stale("disputes.oracles", config.disputes().oracles(), Oracle::ingress, oracles));
    all.addAll(stale("telemetry.peers", telemetry, PeerAddresses::telemetryPort, oracles));
    return all;
  }

  private static HostPort telemetryPort(Oracle oracle) {
    return new HostPort(
        oracle.ingress().host(), oracle.ingress().port() + Oracle.TELEMETRY_PORT_OFFSET);
  }

  private List<String> stale(
      String setting,
      List<OracleConfig.Peer> entries,
      Function<Oracle, HostPort> port,
      Collection<Address> oracles) {
    return entries.stream()
        .filter(entry -> oracles.contains(entry.oracle()))
        .flatMap(entry ->
            described
                .staleOverride(setting, entry.oracle(), entry.address().toString(), port)
                .stream())
        .toList();
  }
}
