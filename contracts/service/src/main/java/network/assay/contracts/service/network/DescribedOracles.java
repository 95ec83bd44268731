package network.assay.contracts.service.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import network.assay.contracts.support.AtomicWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Follows the oracles' addresses in the network's description.
 *
 * <p>The description's server must not be able to cut a working link. A committee member therefore
 * keeps its known address until that stops answering and the new one answers, both under the
 * member's TLS pin on chain. Testing only the new address would admit a relay that later drops the
 * traffic.
 */
public final class DescribedOracles {
  /** The addresses in use, kept in the data folder for a restart. */
  public static final String COPY = "latest-network.json";

  private static final Logger LOG = LoggerFactory.getLogger(DescribedOracles.class);
  private static final int CONCURRENT_PROBES = 16;

  /** An hour of refreshes. */
  static final int FAILURES_TOLERATED = 120;

  private final Optional<NetworkAddress> source;
  private final Path copy;
  private final Supplier<Map<Address, Bytes32>> pins;
  private final OracleProbe probe;
  private volatile List<Oracle> inUse;
  private volatile Optional<NetworkDescription> latest;
  private volatile Optional<String> problem = Optional.empty();
  private boolean onlyMembers;
  private int failuresInARow;
  private volatile HealthReading health = HealthReading.up("No problem is known.");
  private Optional<NetworkDescription> saved = Optional.empty();

  /**
   * Reads only local files.
   *
   * @param network the role's setting; without it, no oracle is described
   * @param initial the description that {@code init} saved, used until there is a copy; may be
   *     missing
   * @param pins called only while the description differs from the addresses in use
   */
  public DescribedOracles(
      Optional<String> network,
      Path initial,
      Path dataFolder,
      Supplier<Map<Address, Bytes32>> pins,
      OracleProbe probe) {
    this.source = network.map(NetworkAddress::parse);
    this.copy = dataFolder.resolve(COPY);
    this.pins = pins;
    this.probe = probe;
    this.latest = network.flatMap(_ -> read(copy).or(() -> read(initial)));
    this.inUse = latest.map(NetworkDescription::oracles).orElse(List.of());
  }

  /**
   * For a role that uses every described oracle. The description could otherwise invent a majority.
   */
  public synchronized DescribedOracles admittingOnlyMembers() {
    onlyMembers = true;
    return this;
  }

  /** Empty if the file is missing or invalid. An invalid one is logged. */
  public static Optional<NetworkDescription> read(Path file) {
    try {
      return Optional.of(file)
          .filter(Files::exists)
          .map(found -> new NetworkAddress(found.toString(), Optional.empty()).load());
    } catch (ConfigProblem e) {
      LOG.warn("{}", e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Reads the description and saves the result. It blocks, and reports failures as {@link
   * #problem}.
   */
  @Scheduled(fixedDelay = 30, timeUnit = TimeUnit.SECONDS)
  public synchronized void refresh() {
    if (source.isEmpty()) {
      return;
    }
    try {
      NetworkDescription read = source.get().load();
      latest = Optional.of(read);
      boolean needsCheck =
          !read.oracles().containsAll(inUse) || (onlyMembers && !inUse.containsAll(read.oracles()));
      inUse = needsCheck ? checked() : read.oracles();
      save(read.withOracles(inUse));
      report(unacceptedMove());
    } catch (IOException | RuntimeException e) {
      report(Optional.of("The oracles' addresses cannot be updated. " + e.getMessage()));
    }
  }

  /** The first oracle whose described address is not in use. The text is public. */
  public Optional<String> unacceptedMove() {
    return inUse.stream().flatMap(known -> difference(known).stream()).findFirst();
  }

  private Optional<String> difference(Oracle known) {
    return published(known.key())
        .filter(described -> !described.ingress().equals(known.ingress()))
        .map(described ->
            "Oracle %s is described at %s. This node keeps %s until only the described address answers."
                .formatted(known.key(), described.ingress(), known.ingress()));
  }

  private void report(Optional<String> found) {
    if (!found.equals(problem)) {
      found.ifPresent(reason -> LOG.warn("{}", reason));
    }
    problem = found;
    failuresInARow = found.isPresent() ? failuresInARow + 1 : 0;
    String reason = found.orElse("The description is followed.");
    health =
        failuresInARow > FAILURES_TOLERATED
            ? HealthReading.degraded(reason)
            : HealthReading.up(reason);
  }

  private void save(NetworkDescription description) throws IOException {
    if (saved.filter(description::equals).isEmpty()) {
      AtomicWriter.PRIVATE.write(copy, description.toJson());
      saved = Optional.of(description);
    }
  }

  /** Known members come first, so that a long description cannot displace them. */
  private List<Oracle> checked() {
    Map<Address, Bytes32> members = pins.get();
    Map<Address, Oracle> next = new LinkedHashMap<>();
    inUse.stream()
        .filter(known -> members.containsKey(known.key()))
        .gather(Gatherers.mapConcurrent(CONCURRENT_PROBES, known -> located(known, members)))
        .forEach(oracle -> next.put(oracle.key(), oracle));
    published().stream()
        .filter(oracle -> !onlyMembers || members.containsKey(oracle.key()))
        .forEach(oracle -> next.putIfAbsent(oracle.key(), oracle));
    return next.values().stream().limit(NetworkDescription.ORACLES_MAX).toList();
  }

  private Oracle located(Oracle known, Map<Address, Bytes32> members) {
    Bytes32 pin = Objects.requireNonNull(members.get(known.key()));
    Oracle proposed = published(known.key()).orElse(known);
    // The last probe tells a move from an oracle that has just restarted at its known address.
    if (proposed.ingress().equals(known.ingress())
        || probe.answers(known.ingress(), pin)
        || !probe.answers(proposed.ingress(), pin)
        || probe.answers(known.ingress(), pin)) {
      return known;
    }
    LOG.info(
        "Oracle {} has moved from {} to {}.", known.key(), known.ingress(), proposed.ingress());
    return proposed;
  }

  /** The addresses to connect to. A role's configured overrides take precedence over them. */
  public List<Oracle> oracles() {
    return inUse;
  }

  /** The last description that was read, or else the local copy. */
  public Optional<NetworkDescription> latest() {
    return latest;
  }

  /** What the description last said, whether or not the oracles answer there. */
  public List<Oracle> published() {
    return latest.map(NetworkDescription::oracles).orElse(List.of());
  }

  public Optional<Oracle> published(Address key) {
    return published().stream().filter(oracle -> oracle.key().equals(key)).findFirst();
  }

  /**
   * Why the last refresh failed, or which address it did not accept. The known addresses stay in
   * use meanwhile.
   */
  public Optional<String> problem() {
    return problem;
  }

  /** A short outage of the description's server needs no action, but a stale id or URL does. */
  public HealthReading health() {
    return health;
  }

  /**
   * Names an override that differs from the description. That may be deliberate, as for a private
   * route, so it is a fault only if the oracle does not answer there.
   *
   * @param setting the configuration key that holds the override
   * @param port {@code Oracle::ingress} or {@code Oracle::peer}
   */
  public Optional<String> staleOverride(
      String setting, Address key, String configured, Function<Oracle, HostPort> port) {
    return published(key)
        .map(oracle -> port.apply(oracle).toString())
        .filter(described -> !described.equalsIgnoreCase(configured))
        .map(described ->
            "\"%s\" has %s for oracle %s, but the network's description has %s. Remove the entry to follow the description."
                .formatted(setting, configured, key, described));
  }
}
