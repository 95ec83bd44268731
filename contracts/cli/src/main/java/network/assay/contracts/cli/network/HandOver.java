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
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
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

  private void fund(NetworkFile file, Optional<Address> operator, BigInteger weiEach) {
    funds.topUp(List.of(node.key()), BigInteger.ZERO, weiEach);
    if (operator.isPresent() && !seat.isPanel() && !hasStaked(file, node)) {
      funds.topUp(
          List.of(Recipients.require(funds.chain().deployment(), operator.get())),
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
    for (NetworkFile.Oracle member : seat.isPanel() ? List.of(node) : file.committee()) {
      if (!seat.isPanel() && !hasStaked(file, member)) {
        throw new ConfigProblem(
            "The node %s has not staked yet, so nothing has changed. Run this command again once it has."
                .formatted(member.key()));
      }
    }
    if (!OracleProbe.dial(ingress(node), node.pin())) {
      throw new ConfigProblem(
          "No node with this TLS key answers at %s, so nothing has changed. Run this command again once it runs."
              .formatted(ingress(node)));
    }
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
                + Units.inDollars(file.oracles().bondMin()).toPlainString();
    return new Outcome(
        "waiting",
        readyAtS,
        """
        The change is proposed. The newcomer now runs this, and starts its node:
          assay oracle init --folder assay-oracle --network %s%s
        From %s, run the same hand-over command again%s.\
        """
            .formatted(
                network,
                stake,
                Instant.ofEpochSecond(readyAtS),
                seat.isPanel() ? "" : ", within a week"));
  }

  private Outcome done() {
    return new Outcome(
        "done",
        0,
        "%s belongs to %s. Keep your own node running for its open work. See docs/operate/testnet.md#retire-your-node."
            .formatted(seat.name(), node.key()));
  }
}
