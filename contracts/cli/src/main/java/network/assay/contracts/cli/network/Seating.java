package network.assay.contracts.cli.network;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.cli.config.DescriptionFile;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.config.NetworkFile.Oracle;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.client.governance.Draft;
import network.assay.contracts.client.governance.Drafts;
import network.assay.contracts.client.governance.GovernanceHistory;
import network.assay.contracts.client.governance.Parameter;
import network.assay.contracts.client.governance.ParameterValues;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.support.AtomicWriter;

/**
 * The committee and the panel of the network file, with other nodes on some seats. The files change
 * only in {@link #save}.
 */
record Seating(TeamFunds funds, Map<Seat, Oracle> assigned) {
  static final String STATE = ".assay/hand-over";

  private static final Pattern KEY = Pattern.compile("0x\\p{XDigit}{40}\\b");

  private TeamFolder folder() {
    return funds.folder();
  }

  private NetworkFile file() {
    return NetworkFile.read(folder().networkFile());
  }

  /** The key that the network file gives the seat now. */
  Address described(Seat seat) throws IOException {
    Matcher key = KEY.matcher(line(seat, Files.readString(folder().networkFile())).group());
    if (!key.find()) {
      throw new ConfigProblem("The network file's line for " + seat.name() + " has no key.");
    }
    return Units.address(key.group());
  }

  private Matcher line(Seat seat, String text) {
    Matcher line = Pattern.compile("(?m)^.*// " + seat.name() + "$").matcher(text);
    if (!line.find()) {
      throw new ConfigProblem(
          "No line of %s ends in \"// %s\". For a file that you wrote, use assay governance propose rotate."
              .formatted(folder().networkFile(), seat.name()));
    }
    return line;
  }

  Address key(Seat seat) throws IOException {
    return assigned.containsKey(seat) ? assigned.get(seat).key() : described(seat);
  }

  boolean isOwn(Seat seat) throws IOException {
    return key(seat).equals(ownKey(seat));
  }

  Address ownKey(Seat seat) {
    return folder().account(seat.name() + "/oracle.key");
  }

  /** The assigned nodes, by the keys that they replace. */
  private Map<Address, Oracle> successors() throws IOException {
    Map<Address, Oracle> successors = new HashMap<>();
    for (Seat seat : assigned.keySet()) {
      successors.put(described(seat), assigned.get(seat));
    }
    return successors;
  }

  /** A proposal names all members, so it also has the other seats' pending changes. */
  Draft draft(boolean isPanel) throws IOException {
    Map<Address, Oracle> successors = successors();
    Chain chain = funds.chain();
    if (isPanel) {
      List<Address> keys =
          file().plan(funds.team().address()).panel().stream()
              .map(key -> Optional.ofNullable(successors.get(key)).map(Oracle::key).orElse(key))
              .toList();
      return set(Parameter.PANEL, Units.list(keys));
    }
    List<Oracle> members =
        file().committee().stream().map(each -> successors.getOrDefault(each.key(), each)).toList();
    return new Drafts(chain.contracts())
        .rotate(
            members.stream().map(Oracle::key).toList(), members.stream().map(Oracle::pin).toList());
  }

  Draft set(Parameter parameter, String value) {
    Chain chain = funds.chain();
    return new ParameterValues(
            chain.rpc(),
            chain.deployment(),
            () ->
                GovernanceHistory.read(
                    chain.rpc(), chain.deployment(), chain.deployment().deployBlock()))
        .change(Map.of(parameter, value));
  }

  /** With a copied pin, another node would pass the check for this one, and then lose its calls. */
  void requireUnique(Seat seat) throws IOException {
    Oracle node = Objects.requireNonNull(assigned.get(seat));
    String others = line(seat, Files.readString(folder().networkFile())).replaceFirst("");
    if (others.toLowerCase(Locale.ROOT).contains(node.key().hex())) {
      throw new ConfigProblem(
          node.key() + " already has another seat or role. Each seat needs its own key.");
    }
    for (Seat other : Seat.all()) {
      boolean isTeams = !isOwn(seat) && folder().pin(other).equals(node.pin());
      boolean isNewcomers =
          !other.equals(seat)
              && kept(other).filter(entry -> entry.pin().equals(node.pin())).isPresent();
      if (isTeams || isNewcomers) {
        throw new ConfigProblem(
            "ENTRY has the pin of a node of %s. Each node needs its own TLS key."
                .formatted(other.name()));
      }
    }
    var _ = new NetworkDescription.Oracle(node.key(), node.address().orElseThrow()).ingress();
  }

  /** Keeps a node's TLS pin, which the network file lacks for the panel. */
  private Path entryFile(Seat seat) {
    return folder().root().resolve(STATE).resolve(seat.name() + ".json");
  }

  private Optional<Oracle> kept(Seat seat) throws IOException {
    return Files.exists(entryFile(seat))
        ? Optional.of(Json.read(Files.readString(entryFile(seat)), Oracle.class, seat.name()))
        : Optional.empty();
  }

  /** Call it once the proposals are on chain. It also publishes the nodes' addresses. */
  void save() throws IOException {
    String text = Files.readString(folder().networkFile());
    for (Map.Entry<Seat, Oracle> each : assigned.entrySet()) {
      Seat seat = each.getKey();
      AtomicWriter.DURABLE.write(entryFile(seat), Json.write(each.getValue()));
      text = line(seat, text).replaceFirst(Matcher.quoteReplacement(seat.line(each.getValue())));
    }
    AtomicWriter.PRIVATE.write(folder().networkFile(), text);
    DescriptionFile _ = DescriptionFile.update(file(), funds.chain().deployment(), folder().book());
    folder().publish();
  }

  /** The keys of the committee and the panel, as the chain has them. */
  List<Address> seated() {
    AssayContracts contracts = funds.chain().contracts();
    CommitteeCalls calls = contracts.committee();
    return Stream.concat(
            calls.committee(calls.currentEpoch()).keys().stream(),
            contracts.seats().members().stream())
        .toList();
  }

  /** The seats of the committee, or of the panel, that its proposal changes. */
  List<Seat> changing(boolean isPanel) throws IOException {
    List<Address> seated = seated();
    List<Seat> changing = new ArrayList<>();
    for (Seat seat : Seat.all()) {
      if (seat.isPanel() == isPanel && !seated.contains(key(seat))) {
        changing.add(seat);
      }
    }
    return changing;
  }

  boolean hasStaked(Address key) {
    BigInteger staked = funds.chain().contracts().oracleStake().bond(key).active();
    return staked.compareTo(file().oracles().bondMin()) >= 0;
  }

  /** Whether the node with this key's TLS key answers at its published address. */
  boolean answers(Seat seat, Address key) throws IOException {
    Bytes32 pin =
        Stream.concat(file().committee().stream(), kept(seat).stream())
            .filter(each -> each.key().equals(key))
            .map(Oracle::pin)
            .findFirst()
            .orElse(folder().pin(seat));
    return OracleProbe.dial(published(key), pin, OracleProbe.FIRST_TIMEOUT);
  }

  HostPort published(Address key) {
    return description().oracles().stream()
        .filter(each -> each.key().equals(key))
        .findFirst()
        .orElseThrow(
            () -> new ConfigProblem("The network's description has no address for " + key + "."))
        .ingress();
  }

  NetworkDescription description() {
    return NetworkAddress.parse(folder().description().toString()).load();
  }

  /**
   * Why the proposal must not be executed yet. The other nodes would permanently remove a member
   * without stake, and wait for a silent one.
   */
  Optional<String> obstacle(boolean isPanel) throws IOException {
    for (Seat seat : changing(isPanel)) {
      if (!isPanel && !hasStaked(key(seat))) {
        return notReady(seat, "The node %s has not staked yet".formatted(key(seat)));
      }
      if (!answers(seat, key(seat))) {
        return notReady(seat, "No node with its TLS key answers at " + published(key(seat)));
      }
    }
    return Optional.empty();
  }

  private Optional<String> notReady(Seat seat, String cause) throws IOException {
    String advice =
        isOwn(seat)
            ? "Start it, and run this command again."
            : "Run this command again later, or keep that seat with: assay network hand-over %s own"
                .formatted(seat.name());
    return Optional.of(
        "%s: %s, so the %s is unchanged. %s".formatted(seat.name(), cause, seat.body(), advice));
  }
}
