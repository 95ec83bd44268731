package network.assay.oracle.node.peer;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.config.OracleConfig;
import org.springframework.scheduling.annotation.Scheduled;

/** Keeps a link to each member of the committees that have duties, and reports missing ones. */
public final class PeerMonitor {
  private final PeerAddresses addresses;
  private final PeerLinks links;
  private final Chain chain;

  public PeerMonitor(PeerAddresses addresses, PeerLinks links, Chain chain) {
    this.addresses = addresses;
    this.links = links;
    this.chain = chain;
  }

  /** Reads only memory. */
  @Scheduled(fixedDelay = 1_000)
  synchronized PeerLinks.Change connect() {
    return links.connect(addresses.peers(members(committees())));
  }

  /** Applies a changed setting {@code peers}. */
  public synchronized PeerLinks.Change reload(List<OracleConfig.Peer> peers) {
    addresses.override(peers);
    return connect();
  }

  /** The current committee, followed by the earlier ones whose overlap has not ended. */
  private List<Committee> committees() {
    try {
      long nowS = chain.head().timestampS();
      return LongStream.iterate(chain.currentEpoch(), epoch -> epoch > 0, epoch -> epoch - 1)
          .takeWhile(epoch -> chain.answersUntilS(epoch) >= nowS)
          .mapToObj(chain::committee)
          .toList();
    } catch (ChainException firstStart) {
      return List.of();
    }
  }

  private List<Address> members(List<Committee> committees) {
    return committees.stream()
        .flatMap(committee -> committee.keys().stream())
        .filter(key -> !chain.removedKeys().contains(key))
        .toList();
  }

  /** The current committee's other members without a connection. Empty for a node outside it. */
  public List<Address> missing() {
    List<Address> current = members(committees().stream().limit(1).toList());
    if (!current.contains(links.self())) {
      return List.of();
    }
    return current.stream()
        .filter(key -> !key.equals(links.self()) && links.channel(key).isEmpty())
        .toList();
  }

  public HealthReading health() {
    List<Address> missing = missing();
    if (missing.isEmpty()) {
      return HealthReading.up("No peer is missing.");
    }
    List<String> stale = addresses.staleOverrides(missing);
    return HealthReading.degraded(
        "No connection to oracle %s. %s"
            .formatted(
                missing.stream().map(Address::toString).collect(Collectors.joining(", ")),
                stale.isEmpty()
                    ? "Run assay oracle check for the cause."
                    : String.join(" ", stale)));
  }
}
