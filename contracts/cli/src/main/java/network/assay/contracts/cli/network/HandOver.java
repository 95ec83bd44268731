package network.assay.contracts.cli.network;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.contracts.cli.config.DescriptionFile;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.client.governance.Proposals;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.contracts.service.wallet.Recipients;
import network.assay.contracts.support.AtomicWriter;
import network.assay.contracts.support.ShellWords;
import tools.jackson.databind.JsonNode;

/** Gives one seat to another node. Each run takes the steps that are due. */
record HandOver(TeamFunds funds, Seat seat, NetworkFile.Oracle node) {
  private static final String ON_NETWORK = " --network " + TeamFolder.NETWORK_FILE;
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
    TeamFolder folder = funds.folder();
    NetworkFile file = assign(folder.networkFile());
    JsonNode proposal = propose(folder, file);
    cancelReplaced(folder, proposal.path("id").asString(""));
    folder.publish();
    if (!proposal.has("id")) {
      return done();
    }
    fund(file, operator, weiEach);
    long readyAtS = proposal.path("readyAtS").asLong(0);
    if (funds.chain().nowS() < readyAtS) {
      return waiting(file, readyAtS);
    }
    requireReady(file);
    folder.assay("governance execute " + proposal.path("id").asString() + ON_NETWORK);
    return done();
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
    HostPort _ = ingress(node);
    AtomicWriter.PRIVATE.write(
        path,
        draft -> {
          Files.writeString(draft, line.replaceFirst(Matcher.quoteReplacement(seat.line(node))));
          NetworkFile _ = NetworkFile.read(draft);
        });
    return NetworkFile.read(path);
  }

  /** Also adds the node to the description. A repeat proposes nothing twice. */
  private JsonNode propose(TeamFolder folder, NetworkFile file) throws IOException {
    if (!seat.isPanel()) {
      return folder.assay("governance propose rotate" + ON_NETWORK);
    }
    DescriptionFile _ = DescriptionFile.update(file, funds.chain().deployment(), folder.book());
    String members =
        file.plan(funds.team().address()).panel().stream()
            .map(Address::hex)
            .collect(Collectors.joining(","));
    return folder.assay("governance propose set panel=" + members + ON_NETWORK);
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
      folder.assay("governance cancel " + earlier + ON_NETWORK);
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
      giveOnce(
          Recipients.require(funds.chain().deployment(), operator.get()),
          file.oracles().bondMin(),
          weiEach);
    }
  }

  private boolean hasStaked(NetworkFile file, NetworkFile.Oracle member) {
    BigInteger staked = funds.chain().contracts().oracleStake().bond(member.key()).active();
    return staked.compareTo(file.oracles().bondMin()) >= 0;
  }

  /** The other nodes would permanently remove a member without stake, and wait for a silent one. */
  private void requireReady(NetworkFile file) {
    CommitteeCalls calls = funds.chain().contracts().committee();
    List<Address> seated = calls.committee(calls.currentEpoch()).keys();
    List<NetworkFile.Oracle> newcomers =
        seat.isPanel()
            ? List.of(node)
            : file.committee().stream().filter(member -> !seated.contains(member.key())).toList();
    for (NetworkFile.Oracle member : newcomers) {
      if (!seat.isPanel() && !hasStaked(file, member)) {
        throw notReady("The node %s has not staked yet".formatted(member.key()));
      }
      if (!OracleProbe.dial(ingress(member), member.pin())) {
        throw notReady("No node with its TLS key answers at " + ingress(member));
      }
    }
  }

  private static ConfigProblem notReady(String cause) {
    return new ConfigProblem(
        cause
            + ", so no seat has changed. Run this command again later, or give own as ENTRY to keep that seat.");
  }

  private static HostPort ingress(NetworkFile.Oracle node) {
    return HostPort.parse(node.address().orElseThrow(), NetworkDescription.Oracle.DEFAULT_PORT);
  }

  private Outcome waiting(NetworkFile file, long readyAtS) {
    NetworkDescription description =
        NetworkAddress.parse(funds.folder().description().toString()).load();
    String network = ShellWords.quote(file.coordinator().orElseThrow() + "#" + description.id());
    String stake =
        seat.isPanel()
            ? ""
            : " --operator-key operator.key --stake "
                + Units.inDollars(file.oracles().bondMin()).stripTrailingZeros().toPlainString();
    return new Outcome(
        "waiting",
        readyAtS,
        """
        The change is proposed. The newcomer now runs this, and starts its node:
          ./assay oracle init --folder assay-oracle --address %s --network %s%s
        From %s, run the same hand-over command again%s.\
        """
            .formatted(
                ShellWords.quote(ingress(node)),
                network,
                stake,
                Instant.ofEpochSecond(readyAtS),
                seat.isPanel() ? "" : ", within a week"));
  }

  private Outcome done() {
    return new Outcome(
        "done",
        0,
        "%s belongs to %s. Before you stop its former node, see docs/operate/testnet.md#retire-your-node."
            .formatted(seat.name(), node.key()));
  }
}
