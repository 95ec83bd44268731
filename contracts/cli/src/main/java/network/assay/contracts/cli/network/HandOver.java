package network.assay.contracts.cli.network;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.contracts.cli.config.DescriptionFile;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.client.governance.Proposals;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.contracts.service.wallet.Recipients;
import network.assay.contracts.support.AtomicWriter;
import network.assay.contracts.support.ShellWords;
import tools.jackson.databind.JsonNode;

/** Gives one seat to another node. Each run takes the steps that are due. */
record HandOver(
    TeamFunds funds, Seat seat, NetworkFile.Oracle node, List<String> governanceOptions) {
  private static final String STATE = ".assay/hand-over";

  /**
   * How far the change has come.
   *
   * @param status {@code waiting} or {@code done}
   * @param readyAtS the end of the delay; 0 once it is done
   * @param next what each side does now
   */
  record Outcome(String status, long readyAtS, String next) {}

  Outcome advance(Optional<Address> operator, BigInteger weiEach) throws IOException {
    operator.ifPresent(wallet -> Recipients.require(funds.chain().deployment(), wallet));
    TeamFolder folder = funds.folder();
    folder.awaitEarlierStep(funds.progress());
    JsonNode proposal = assignAndPropose(folder.networkFile());
    AtomicWriter.DURABLE.write(entryFile(seat), Json.write(node));
    cancelReplaced(folder, proposal.path("id").asString(""));
    folder.publish();
    if (!proposal.has("id")) {
      return done();
    }
    NetworkFile file = NetworkFile.read(folder.networkFile());
    if (!isOwn()) {
      fund(file, operator, weiEach);
    }
    long readyAtS = proposal.path("readyAtS").asLong(0);
    if (funds.chain().nowS() < readyAtS) {
      return waiting(file, readyAtS);
    }
    for (Map.Entry<Seat, NetworkFile.Oracle> newcomer : newcomers(file).entrySet()) {
      requireReady(file, newcomer.getKey(), newcomer.getValue());
    }
    governance("execute " + proposal.path("id").asString());
    return done();
  }

  private JsonNode governance(String words) throws IOException {
    return funds.folder().assay("governance " + words, governanceOptions.toArray());
  }

  private boolean isOwn() {
    return funds.folder().account(seat.name() + "/oracle.key").equals(node.key());
  }

  /** A line that stayed after a failure would become part of the next seat's proposal. */
  private JsonNode assignAndPropose(Path path) throws IOException {
    String before = Files.readString(path);
    NetworkFile file = assign(path);
    try {
      return propose(funds.folder(), file);
    } catch (IOException | RuntimeException e) {
      AtomicWriter.PRIVATE.write(path, before);
      throw e;
    }
  }

  /** Keeps a node's TLS pin, which the network file lacks for the panel. */
  private Path entryFile(Seat of) {
    return funds.folder().root().resolve(STATE).resolve(of.name() + ".json");
  }

  /** Replaces the seat's line in the network file. */
  private NetworkFile assign(Path path) throws IOException {
    String text = Files.readString(path);
    Matcher line = Pattern.compile("(?m)^.*// " + seat.name() + "$").matcher(text);
    if (!line.find()) {
      throw new ConfigProblem(
          "No line of %s ends in \"// %s\". For a file that you wrote, use assay governance propose rotate."
              .formatted(path, seat.name()));
    }
    if (line.replaceFirst("").toLowerCase(Locale.ROOT).contains(node.key().hex())) {
      throw new ConfigProblem(
          node.key() + " already has another seat or role. Each seat needs its own key.");
    }
    requireOwnPin();
    HostPort _ = ingress(node);
    AtomicWriter.PRIVATE.write(
        path,
        draft -> {
          Files.writeString(draft, line.replaceFirst(Matcher.quoteReplacement(seat.line(node))));
          NetworkFile _ = NetworkFile.read(draft);
        });
    return NetworkFile.read(path);
  }

  /** With a copied pin, another node would pass the check for this one, and then lose its calls. */
  private void requireOwnPin() throws IOException {
    for (Seat other : Seat.all()) {
      boolean isTeams = !isOwn() && funds.folder().pin(other).equals(node.pin());
      boolean isNewcomers =
          !other.equals(seat)
              && keptEntry(other).filter(kept -> kept.pin().equals(node.pin())).isPresent();
      if (isTeams || isNewcomers) {
        throw new ConfigProblem(
            "ENTRY has the pin of a node of %s. Each node needs its own TLS key."
                .formatted(other.name()));
      }
    }
  }

  private Optional<NetworkFile.Oracle> keptEntry(Seat of) throws IOException {
    return Files.exists(entryFile(of))
        ? Optional.of(
            Json.read(Files.readString(entryFile(of)), NetworkFile.Oracle.class, of.name()))
        : Optional.empty();
  }

  /** Also adds the node to the description. A repeat proposes nothing twice. */
  private JsonNode propose(TeamFolder folder, NetworkFile file) throws IOException {
    if (!seat.isPanel()) {
      return governance("propose rotate");
    }
    DescriptionFile _ = DescriptionFile.update(file, funds.chain().deployment(), folder.book());
    String members = panel(file).stream().map(Address::hex).collect(Collectors.joining(","));
    return governance("propose set panel=" + members);
  }

  /**
   * A proposal names all members, so an earlier one would undo this one, or seat a rejected node.
   */
  private void cancelReplaced(TeamFolder folder, String id) throws IOException {
    Path last = folder.root().resolve(STATE).resolve(seat.isPanel() ? "panel" : "committee");
    String earlier = Files.exists(last) ? Files.readString(last) : "";
    Proposals proposals = new Proposals(funds.rpc(), funds.chain().deployment());
    if (!earlier.isEmpty()
        && !earlier.equals(id)
        && proposals.findPending(Bytes32.fromHex(earlier)).isPresent()) {
      funds.progress().accept("This replaces the pending proposal " + earlier + ".");
      governance("cancel " + earlier);
    }
    AtomicWriter.DURABLE.write(last, id);
  }

  /** A newcomer that passes its funds on gets no more from a repeat. */
  private void giveOnce(Address account, BigInteger dollars, BigInteger wei) throws IOException {
    Path given = funds.folder().root().resolve(STATE).resolve(node.key() + "-" + account);
    if (!Files.exists(given)) {
      funds.topUp(List.of(account), dollars, wei);
      AtomicWriter.DURABLE.write(given, "funded");
    }
  }

  private void fund(NetworkFile file, Optional<Address> operator, BigInteger weiEach)
      throws IOException {
    giveOnce(node.key(), BigInteger.ZERO, weiEach);
    if (operator.isPresent() && !seat.isPanel() && !hasStaked(file, node)) {
      giveOnce(operator.get(), file.oracles().bondMin(), weiEach);
    }
  }

  private boolean hasStaked(NetworkFile file, NetworkFile.Oracle member) {
    BigInteger staked = funds.chain().contracts().oracleStake().bond(member.key()).active();
    return staked.compareTo(file.oracles().bondMin()) >= 0;
  }

  /** Every seat that the proposal changes, with its new node. */
  private Map<Seat, NetworkFile.Oracle> newcomers(NetworkFile file) throws IOException {
    AssayContracts contracts = funds.chain().contracts();
    CommitteeCalls calls = contracts.committee();
    List<Address> seated =
        seat.isPanel() ? contracts.seats().members() : calls.committee(calls.currentEpoch()).keys();
    List<Seat> seats =
        Seat.all().stream().filter(each -> each.isPanel() == seat.isPanel()).toList();
    List<Address> keys =
        seat.isPanel()
            ? panel(file)
            : file.committee().stream().map(NetworkFile.Oracle::key).toList();
    if (keys.size() != seats.size()) {
      throw new ConfigProblem(
          "The network file has other seats than 'network init' wrote. Use assay governance execute.");
    }
    Map<Seat, NetworkFile.Oracle> changed = new LinkedHashMap<>();
    for (int i = 0; i < seats.size(); i++) {
      if (!seated.contains(keys.get(i))) {
        changed.put(
            seats.get(i),
            seat.isPanel() ? panelNode(seats.get(i), keys.get(i)) : file.committee().get(i));
      }
    }
    return changed;
  }

  private List<Address> panel(NetworkFile file) {
    return file.plan(funds.team().address()).panel();
  }

  private NetworkFile.Oracle panelNode(Seat of, Address key) throws IOException {
    return keptEntry(of)
        .filter(kept -> kept.key().equals(key))
        .orElseThrow(() ->
            new ConfigProblem(
                "The proposal also gives %s to %s. Run hand-over for that seat, with its ENTRY or with own."
                    .formatted(of.name(), key)));
  }

  /** The other nodes would permanently remove a member without stake, and wait for a silent one. */
  private void requireReady(NetworkFile file, Seat of, NetworkFile.Oracle member) {
    if (!of.isPanel() && !hasStaked(file, member)) {
      throw notReady(of, "The node %s has not staked yet".formatted(member.key()));
    }
    if (!OracleProbe.dial(ingress(member), member.pin())) {
      throw notReady(of, "No node with its TLS key answers at " + ingress(member));
    }
  }

  private static ConfigProblem notReady(Seat of, String cause) {
    return new ConfigProblem(
        "%s: %s, so no seat has changed. Run this command again later, or keep that seat with: assay network hand-over %s own"
            .formatted(of.name(), cause, of.name()));
  }

  private static HostPort ingress(NetworkFile.Oracle node) {
    return HostPort.parse(node.address().orElseThrow(), NetworkDescription.Oracle.DEFAULT_PORT);
  }

  private Outcome waiting(NetworkFile file, long readyAtS) throws IOException {
    String changed =
        newcomers(file).keySet().stream().map(Seat::name).collect(Collectors.joining(" and "));
    return new Outcome(
        "waiting",
        readyAtS,
        "The change is proposed for %s. %s%nFrom %s, run the same hand-over command again%s."
            .formatted(
                changed,
                isOwn() ? ownNode() : newcomersStep(file),
                Instant.ofEpochSecond(readyAtS),
                seat.isPanel() ? "" : ", within a week"));
  }

  private String newcomersStep(NetworkFile file) {
    NetworkDescription description =
        NetworkAddress.parse(funds.folder().description().toString()).load();
    String network = ShellWords.quote(file.coordinator().orElseThrow() + "#" + description.id());
    String stake =
        seat.isPanel()
            ? ""
            : " --operator-key operator.key --stake "
                + Units.inDollars(file.oracles().bondMin()).stripTrailingZeros().toPlainString();
    return """
    The newcomer now runs this, with the --folder that has the key %s, and starts its node:
      ./assay oracle init --folder assay-oracle --address %s --network %s%s\
    """
        .formatted(node.key(), ShellWords.quote(ingress(node)), network, stake);
  }

  private String ownNode() {
    return seat.name() + " is assigned to your own node, which must keep running.";
  }

  private Outcome done() {
    String handedOver =
        "%s belongs to %s. Before you stop its former node, see docs/operate/testnet.md#retire-your-node."
            .formatted(seat.name(), node.key());
    return new Outcome("done", 0, isOwn() ? ownNode() : handedOver);
  }
}
