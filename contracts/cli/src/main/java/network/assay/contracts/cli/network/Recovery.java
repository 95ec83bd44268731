package network.assay.contracts.cli.network;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.network.Governing.Change;
import network.assay.contracts.cli.network.Outcome.Wait;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.governance.Draft;
import network.assay.contracts.client.governance.Proposal;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;

/** Replaces the team's lost nodes. Each run takes the steps that are due. */
record Recovery(TeamFunds funds, Governing governing) {
  private LostKeys keys() {
    return new LostKeys(funds.folder());
  }

  private TeamServices services() {
    return new TeamServices(funds.folder());
  }

  /**
   * The team's seated nodes that do not answer. A seat is the team's until its hand-over is done.
   *
   * @param named empty for the whole machine, which is not lost while one of its nodes answers
   */
  List<Seat> lost(List<Seat> named) throws IOException {
    Seating seating = new Seating(funds, Map.of());
    requireCurrent(seating);
    List<Address> seated = seating.seated();
    List<Seat> lost = new ArrayList<>();
    for (Seat seat : named.isEmpty() ? Seat.all() : named) {
      if (seated.contains(seating.ownKey(seat)) && services().has(seat.name())) {
        funds.progress().accept("Looking for " + seat.name() + ".");
        if (!seating.answers(seat, seating.ownKey(seat))) {
          lost.add(seat);
        } else if (named.isEmpty()) {
          return List.of();
        }
      }
    }
    return lost;
  }

  /** A proposal names all members, so an older folder would take a seat from its new holder. */
  private static void requireCurrent(Seating seating) {
    List<Address> unknown = new ArrayList<>(seating.seated());
    seating.description().oracles().forEach(each -> unknown.remove(each.key()));
    if (!unknown.isEmpty()) {
      throw new ConfigProblem(
          "%s got its seat after this folder's backup. Repeat its assay network hand-over first."
              .formatted(unknown.getFirst()));
    }
  }

  void createKeys(List<Seat> lost, boolean isWholeMachine, BigInteger weiEach) throws IOException {
    Seating seating = new Seating(funds, Map.of());
    governing.requireProposer();
    if (keys().created().isEmpty()) {
      if (isWholeMachine) {
        lost.forEach(this::requireNoDatabase);
      }
      // The operator's wallet and the team's own transactions take one share each.
      funds.requireEth(weiEach.multiply(BigInteger.valueOf(lost.size() + 2L)));
    }
    if (isWholeMachine && services().has(TeamFolder.PROVIDER)) {
      keys().createDevice();
    }
    for (Seat seat : lost) {
      keys().create(seat, seating.published(seating.ownKey(seat)));
    }
  }

  /** A repeated command must not replace nodes that are only stopped. */
  private void requireNoDatabase(Seat seat) {
    Path database = funds.folder().root().resolve(seat.name()).resolve("data/oracle.db");
    if (Files.exists(database)) {
      throw new ConfigProblem(
          "%s exists, so this machine is not lost. Start its nodes. If they are from a backup, delete each oracle.db first, because it must never run again."
              .formatted(database));
    }
  }

  Outcome advance(BigInteger weiEach) throws IOException {
    Seating seating = new Seating(funds, keys().created());
    Change committee = governing.check("committee", seating.draft(false));
    Change panel = governing.check("panel", seating.draft(true));
    List<Seat> unstaked = unstaked(seating);
    Address operator = funds.folder().account(TeamFolder.OPERATOR_KEY);
    BigInteger bond = funds.chain().contracts().oracleStake().params().bondMin();
    governing.mint(operator, bond.multiply(BigInteger.valueOf(unstaked.size())));
    propose(committee, seating.draft(false));
    propose(panel, seating.draft(true));
    Optional<Outcome> written = governing.written("recover");
    if (written.isPresent()) {
      return written.get();
    }
    install(seating, weiEach);
    for (Seat seat : unstaked) {
      funds.topUp(List.of(operator), BigInteger.ZERO, weiEach);
      funds.folder().stake(seat, bond);
    }
    return complete(seating, committee, panel);
  }

  /** The folder does not know proposals from after its backup, which would seat the lost keys. */
  private void propose(Change change, Draft draft) throws IOException {
    governing.propose(change);
    for (ContractCall call : draft.calls()) {
      String selector = call.data().substring(2, 10);
      governing.cancel(calldata -> calldata.contains(selector), change);
    }
  }

  private static List<Seat> unstaked(Seating seating) throws IOException {
    List<Seat> unstaked = new ArrayList<>();
    for (Seat seat : seating.changing(false)) {
      if ((seating.assigned().containsKey(seat) || seating.isOwn(seat))
          && !seating.hasStaked(seating.key(seat))) {
        unstaked.add(seat);
      }
    }
    return unstaked;
  }

  private void install(Seating seating, BigInteger weiEach) throws IOException {
    if (!seating.assigned().isEmpty()) {
      seating.save();
      funds.topUp(
          seating.assigned().values().stream().map(NetworkFile.Oracle::key).toList(),
          BigInteger.ZERO,
          weiEach);
      removeFormerNodes(seating);
      keys().install();
    }
    services().refresh();
  }

  /** A node whose seat was handed over gets no new key, and cannot start without its data. */
  private void removeFormerNodes(Seating seating) throws IOException {
    for (Seat seat : Seat.all()) {
      boolean isFormer = !seating.assigned().containsKey(seat) && !seating.isOwn(seat);
      if (isFormer && keys().hasNewDevice() && services().has(seat.name())) {
        keys().giveUp(seating.ownKey(seat));
        services().remove(seat.name());
      }
    }
  }

  private Outcome complete(Seating seating, Change committee, Change panel) throws IOException {
    List<Wait> waits = new ArrayList<>();
    seat(seating, committee, false).ifPresent(waits::add);
    seat(seating, panel, true).ifPresent(waits::add);
    List<Address> lost = keys().replaced();
    List<Address> seated = seating.seated();
    waits.addAll(
        new OldStakes(funds).takeBack(lost.stream().filter(key -> !seated.contains(key)).toList()));
    LostWindows windows = new LostWindows(funds, governing, lost);
    waits.addAll(windows.resolve());
    windows.releaseOwnPay();
    return governing
        .written("recover")
        .orElse(
            Outcome.of(waits, "Start the new nodes, unless they run: " + services().upCommand()));
  }

  private Optional<Wait> seat(Seating seating, Change change, boolean isPanel) throws IOException {
    Optional<Proposal> pending = change.pending();
    if (pending.filter(each -> each.state() == Proposal.State.READY).isPresent()) {
      Optional<String> obstacle = seating.obstacle(isPanel);
      for (Seat each : seating.changing(isPanel)) {
        if (!seating.isOwn(each)) {
          // That command may have to raise the timelock first.
          obstacle = Optional.of("Complete the assay network hand-over of " + each.name() + ".");
        }
      }
      if (obstacle.isEmpty()) {
        governing.execute(pending.get());
      }
      return obstacle.map(cause -> new Wait(funds.chain().nowS(), cause));
    }
    String what = isPanel ? "to seat the new panel" : "to seat the new committee, within a week";
    return pending.map(each -> new Wait(each.readyAtS(), what));
  }
}
