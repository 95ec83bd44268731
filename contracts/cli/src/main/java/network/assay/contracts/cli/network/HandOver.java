package network.assay.contracts.cli.network;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.network.Governing.Change;
import network.assay.contracts.client.governance.Draft;
import network.assay.contracts.client.governance.Parameter;
import network.assay.contracts.client.governance.Proposal;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Recipients;
import network.assay.contracts.support.AtomicWriter;
import network.assay.contracts.support.ShellWords;

/** Gives one seat to another node. Each run takes the steps that are due. */
record HandOver(TeamFunds funds, Governing governing, Seat seat, NetworkFile.Oracle node) {
  /** Outsiders could not leave before a proposal with a shorter delay takes effect. */
  static final long SHORT_TIMELOCK_S = 86_400;

  private static final String RAISED_TIMELOCK = "7d";

  private Seating seating() {
    return new Seating(funds, Map.of(seat, node));
  }

  Outcome advance(Optional<Address> operator, BigInteger weiEach) throws IOException {
    operator.ifPresent(wallet -> Recipients.require(funds.chain().deployment(), wallet));
    funds.folder().awaitEarlierStep(funds.progress());
    seating().requireUnique(seat);
    Change members = governing.check(seat.body(), seating().draft(seat.isPanel()));
    Change timelock = governing.check("timelock", longerTimelock());
    governing.propose(members);
    governing.propose(timelock);
    Optional<Outcome> written = governing.written("hand-over");
    if (written.isPresent()) {
      return written.get();
    }
    seating().save();
    if (members.route().isPresent() && !seating().isOwn(seat)) {
      fund(operator, weiEach);
    }
    written = governing.written("hand-over");
    return written.isPresent() ? written.get() : complete(members, timelock);
  }

  /** It comes after the proposal, which shows that a Safe's owners want this newcomer. */
  private void fund(Optional<Address> operator, BigInteger weiEach) throws IOException {
    giveOnce(node.key(), BigInteger.ZERO, weiEach);
    if (operator.isPresent() && !seat.isPanel() && !seating().hasStaked(node.key())) {
      giveOnce(operator.get(), file().oracles().bondMin(), weiEach);
    }
  }

  private NetworkFile file() {
    return NetworkFile.read(funds.folder().networkFile());
  }

  private boolean hasShortTimelock() {
    return funds.chain().contracts().governance().timelockDelayS() < SHORT_TIMELOCK_S;
  }

  private boolean hasOutsiders() throws IOException {
    for (Seat each : Seat.all()) {
      if (!seating().isOwn(each)) {
        return true;
      }
    }
    return false;
  }

  private Draft longerTimelock() throws IOException {
    return hasShortTimelock() && hasOutsiders()
        ? seating().set(Parameter.TIMELOCK_DELAY, RAISED_TIMELOCK)
        : new Draft(List.of(), List.of(), List.of());
  }

  /** A newcomer that passes its funds on gets no more from a repeat. */
  private void giveOnce(Address account, BigInteger dollars, BigInteger wei) throws IOException {
    Path given = funds.folder().root().resolve(Seating.STATE).resolve(node.key() + "-" + account);
    if (!Files.exists(given)) {
      funds.topUp(List.of(account), BigInteger.ZERO, wei);
      governing.mint(account, dollars);
      AtomicWriter.DURABLE.write(given, "funded");
    }
  }

  /** The seat changes last, so that its new holder never meets a short delay. */
  private Outcome complete(Change members, Change timelock) throws IOException {
    long readyAtS =
        Stream.of(members, timelock)
            .flatMap(each -> each.pending().stream())
            .mapToLong(Proposal::readyAtS)
            .max()
            .orElse(0);
    boolean isFirst = hasOutsiders() && !governing.proposedIds(timelock).isEmpty();
    if (funds.chain().nowS() < readyAtS) {
      return waiting(readyAtS, isFirst);
    }
    Optional<String> obstacle = seating().obstacle(seat.isPanel());
    if (obstacle.isPresent()) {
      throw new ConfigProblem(obstacle.get());
    }
    timelock.pending().ifPresent(governing::execute);
    if (isFirst) {
      // A proposer chooses its delay, so a long one does not show that a proposal is the team's.
      governing.cancel(_ -> true, members);
    }
    if (!governing.hasBatch()) {
      members.pending().ifPresent(governing::execute);
      // If a stranger has raised the delay of a withdrawn hand-over, the next one still cancels.
      if (isFirst || hasShortTimelock()) {
        governing.forget(timelock);
      }
    }
    return governing.written("hand-over").orElse(done());
  }

  private Outcome waiting(long readyAtS, boolean raisesTimelock) throws IOException {
    List<String> changed =
        new ArrayList<>(seating().changing(seat.isPanel()).stream().map(Seat::name).toList());
    String raise =
        "It will also raise the timelock to a week, and cancel the proposals that are pending then.\n";
    return Outcome.waiting(
        readyAtS,
        "The change is proposed for %s. %s%n%sFrom %s, run the same hand-over command again%s."
            .formatted(
                changed.isEmpty() ? "the timelock" : String.join(" and ", changed),
                seating().isOwn(seat) ? ownNode() : newcomersStep(),
                raisesTimelock ? raise : "",
                Instant.ofEpochSecond(readyAtS),
                seat.isPanel() ? "" : ", within a week"));
  }

  private String newcomersStep() {
    String network =
        ShellWords.quote(file().coordinator().orElseThrow() + "#" + seating().description().id());
    String stake =
        seat.isPanel()
            ? ""
            : " --operator-key operator.key --stake "
                + Units.inDollars(file().oracles().bondMin()).stripTrailingZeros().toPlainString();
    return """
    The newcomer now runs this, with the --folder that has the key %s, and starts its node:
      ./assay oracle init --folder assay-oracle --address %s --network %s%s\
    """
        .formatted(node.key(), ShellWords.quote(seating().published(node.key())), network, stake);
  }

  private String ownNode() {
    return seat.name() + " is assigned to your own node, which must keep running.";
  }

  private Outcome done() throws IOException {
    String handedOver =
        "%s belongs to %s. Your former node runs on until you can retire it: assay network retire %s"
            .formatted(seat.name(), node.key(), seat.name());
    return Outcome.done(seating().isOwn(seat) ? ownNode() : handedOver);
  }
}
