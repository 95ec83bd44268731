package network.assay.coordinator.client.cluster.internal;

import java.io.Closeable;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.rental.internal.RentalClient;

/** Shows, extends and stops a cluster, also while another command keeps it. */
public final class ClusterControl {
  public static final String STOPPED = "Its consumer stopped it.";

  private final ClusterFolder folder;
  private final Nodes nodes;

  ClusterControl(ClusterFolder folder, Nodes nodes) {
    this.folder = folder;
    this.nodes = nodes;
  }

  public static ClusterControl of(ClusterFolder folder, RentalClient client, Consumer<String> say)
      throws IOException {
    return new ClusterControl(folder, new RentedNodes(folder, client, say));
  }

  /**
   * Where a cluster stands. Amounts are in token base units.
   *
   * @param pricePerHour of the nodes that are billed
   * @param spent by all its rentals, lost ones included
   * @param endsAtS 0 unless its first node runs
   * @param nodes the newest rental of each rank
   */
  public record Status(
      String name,
      ClusterLedger.Stage state,
      String pricePerHour,
      String spent,
      String budget,
      long endsAtS,
      String note,
      List<Node> nodes) {}

  /**
   * One node.
   *
   * @param rental empty if the coordinator does not know it
   */
  public record Node(
      String name, String provider, Member.Phase phase, Optional<RentalClient.Status> rental) {}

  /** It also writes the receipts of rentals that have ended. */
  public Status status() throws IOException {
    try (Closeable _ = folder.lockLedger()) {
      Roster roster = new Roster(folder, nodes);
      roster.observe();
      ClusterLedger ledger = roster.ledger();
      folder.writeSshConfig(ledger);
      List<Node> newest = newest(roster);
      List<RentalClient.Status> running =
          newest.stream()
              .flatMap(each -> each.rental().stream())
              .filter(each -> !each.isStopped())
              .toList();
      return new Status(
          folder.name(),
          ledger.stage(),
          sum(running.stream().map(each -> new BigInteger(each.pricePerHour()))),
          sum(ledger.members().stream().map(each -> spent(roster, each))),
          ledger.budget().toString(),
          ledger
              .newest(0)
              .flatMap(first -> rental(roster, first))
              .filter(running::contains)
              .map(RentalClient.Status::endsAtS)
              .orElse(0L),
          ledger.note(),
          newest);
    }
  }

  /**
   * The roster no longer asks for closed rentals, but the user still needs their logs and costs.
   */
  private List<Node> newest(Roster roster) throws IOException {
    List<Node> newest = new ArrayList<>();
    for (Member member : roster.ledger().newestOfEach(folder.plan().nodes())) {
      Optional<RentalClient.Status> rental = rental(roster, member);
      if (rental.isEmpty()) {
        rental = nodes.observe(member.rental()).map(Nodes.Observation::status);
      }
      newest.add(new Node(member.node(), member.provider().hex(), member.phase(), rental));
    }
    return newest;
  }

  private static Optional<RentalClient.Status> rental(Roster roster, Member member) {
    return roster.seen(member).map(Nodes.Observation::status);
  }

  private static BigInteger spent(Roster roster, Member member) {
    return rental(roster, member).map(each -> new BigInteger(each.spent())).orElse(member.cost());
  }

  private static String sum(Stream<BigInteger> amounts) {
    return amounts.reduce(BigInteger.ZERO, BigInteger::add).toString();
  }

  /**
   * Adds time to every node, or to none.
   *
   * @param budget empty to raise it by the price of that time
   * @return false if an interrupted extension was finished instead
   */
  public boolean extend(long moreS, Optional<BigInteger> budget) throws IOException {
    try (Closeable _ = folder.lockLedger()) {
      Roster roster = new Roster(folder, nodes);
      roster.observe();
      ClusterLedger ledger = roster.ledger();
      requireRunning(roster);
      if (moreS > 0 && roster.hasUnsignedTime()) {
        signForAll(roster);
        return false;
      }
      BigInteger price = BigInteger.ZERO;
      for (Member member : ledger.active()) {
        requireOffered(roster, member, moreS);
        price = price.add(Member.price(member.perSecond(), moreS));
      }
      for (Member member : ledger.unreplaced(folder.plan().nodes())) {
        price = price.add(Member.price(member.perSecond(), moreS));
      }
      BigInteger signed = ledger.budget().subtract(ledger.available()).add(price);
      if (budget.filter(given -> given.compareTo(signed) < 0).isPresent()) {
        throw new ConsumerException(
            "BUDGET",
            "The --budget must cover the %s that are spent or signed for."
                .formatted(Amounts.dollars(signed)));
      }
      roster.save(
          ledger.allowing(budget.orElse(ledger.budget().add(price)), ledger.seconds() + moreS));
      signForAll(roster);
      return true;
    }
  }

  private void signForAll(Roster roster) throws IOException {
    try {
      roster.signForAll();
    } catch (ConsumerException e) {
      throw new ConsumerException(
          e.reason(),
          "%s The extension is stored, and assay rent resume %s finishes it unless that is running."
              .formatted(e.getMessage(), folder.name()),
          e);
    }
  }

  private void requireRunning(Roster roster) {
    boolean firstRuns =
        roster
            .ledger()
            .newest(0)
            .flatMap(first -> rental(roster, first))
            .filter(each -> !each.isStopped())
            .isPresent();
    if (roster.ledger().stage() == ClusterLedger.Stage.STARTING) {
      throw new ConsumerException(
          "NOT_RUNNING", "Its start is not finished. Run: assay rent resume " + folder.name());
    }
    if (roster.ledger().stage().isOver() || !firstRuns) {
      throw new ConsumerException("NOT_RUNNING", "The cluster has ended.");
    }
  }

  private static void requireOffered(Roster roster, Member member, long moreS) {
    Optional<Nodes.Observation> tooShort =
        roster
            .seen(member)
            .filter(each -> each.checked() && !each.status().isStopped())
            .filter(each -> each.signedS() + moreS > each.timeMaxS());
    if (tooShort.isPresent()) {
      throw new ConsumerException(
          "OVER_DEVICE_LIMIT",
          "The device of %s offers at most %d s in all, and the node has %d s. No node was extended."
              .formatted(member.node(), tooShort.get().timeMaxS(), tooShort.get().signedS()));
    }
  }

  /** Ends the billing of all nodes, first without waiting for a command that is ordering one. */
  public void stop(boolean discardSnapshot) throws IOException {
    folder.markStopped();
    new Roster(folder, nodes).stopUnwanted(discardSnapshot);
    try (Closeable _ = folder.lockLedger()) {
      new Roster(folder, nodes).end(ClusterLedger.Stage.ENDED, STOPPED);
    }
  }

  /** Stops one worker, which then counts as lost. */
  public void stopWorker(String rental) throws IOException {
    if (folder.ledger().newest(0).filter(first -> first.rental().equals(rental)).isPresent()) {
      throw new ConsumerException(
          "INVALID_CLUSTER",
          "The cluster cannot go on without node0. Run: assay rent stop " + folder.name());
    }
    nodes.stop(rental, false);
  }
}
