package network.assay.coordinator.client.cluster.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;

/**
 * A cluster's ledger, with what was last seen of its rentals. Each change is stored before it acts.
 * The caller holds the ledger's lock.
 */
final class Roster {
  /** A shorter extension is not worth a transaction. */
  private static final long EXTENSION_MIN_S = 30;

  private final ClusterFolder folder;
  private final Nodes nodes;
  private final Map<String, Nodes.Observation> seen = new HashMap<>();
  private ClusterLedger ledger;

  /** Reads the ledger. */
  Roster(ClusterFolder folder, Nodes nodes) throws IOException {
    this.folder = folder;
    this.nodes = nodes;
    this.ledger = folder.ledger();
  }

  ClusterLedger ledger() {
    return ledger;
  }

  void save(ClusterLedger next) throws IOException {
    if (!next.equals(ledger)) {
      folder.save(next);
      ledger = next;
      folder.writeSshConfig(ledger);
    }
  }

  void save(Member member) throws IOException {
    save(ledger.with(member));
  }

  /** Empty if its cost was already final, or the coordinator does not know it. */
  Optional<Nodes.Observation> seen(Member member) {
    return Optional.ofNullable(seen.get(member.rental()));
  }

  /** Asks for every rental that is not closed, and frees the budget of those that have ended. */
  void observe() throws IOException {
    for (Member member : ledger.members()) {
      if (!member.closed()) {
        Optional<Nodes.Observation> now = nodes.observe(member.rental());
        now.ifPresent(each -> seen.put(member.rental(), each));
        // A rental that the coordinator has forgotten counts in full.
        save(now.map(each -> costed(member, each)).orElse(member.costing(member.cost(), true)));
      }
    }
  }

  /** One more voucher may have been on its way. */
  private static Member costed(Member member, Nodes.Observation now) {
    BigInteger spent = new BigInteger(now.status().spent());
    if (now.status().isOver()) {
      return member.costing(spent, true);
    }
    BigInteger soon = spent.add(Member.price(member.perSecond(), 1));
    return now.status().isStopped() ? member.costing(soon.min(member.cost()), false) : member;
  }

  /** All nodes have joined. The cluster runs once each is signed for its time. */
  void begin() throws IOException {
    Stream<Nodes.Observation> running =
        ledger.active().stream().flatMap(each -> seen(each).stream());
    save(ledger.begunAt(running.mapToLong(Nodes.Observation::startedAtS).min().orElseThrow()));
    signForAll();
    save(ledger.at(ClusterLedger.Stage.RUNNING, ""));
  }

  /** Signs each node that has joined for the cluster's time, as far as budget and device allow. */
  void signForAll() throws IOException {
    for (Member member : ledger.active()) {
      long moreS = unsignedS(member);
      if (moreS > 0) {
        save(member.signedFor(seen(member).orElseThrow().signedS() + moreS));
        nodes.extend(member.rental(), moreS);
      }
    }
  }

  /** Whether an extension was stored, and interrupted before all nodes had it. */
  boolean hasUnsignedTime() {
    return ledger.active().stream().anyMatch(each -> unsignedS(each) > 0);
  }

  /** The nodes that cannot be signed for all of the cluster's time. */
  List<Member> endingEarly() {
    long earliestS = ledger.endsAtS() - RentalTerms.VOUCHER_S;
    return ledger.in(Member.Phase.JOINED).stream()
        .filter(each -> unsignedS(each) == 0)
        .filter(each ->
            seen(each).filter(now -> now.startedAtS() + now.signedS() < earliestS).isPresent())
        .toList();
  }

  private long unsignedS(Member member) {
    Optional<Nodes.Observation> now = seen(member).filter(each -> !each.status().isStopped());
    if (member.phase() != Member.Phase.JOINED || now.isEmpty()) {
      return 0;
    }
    // Its own entry may hold an extension that was interrupted, which is then repeated.
    long affordableS = ledger.with(member.signedFor(0)).affordableS(member.perSecond());
    long possibleS = Math.min(now.get().timeMaxS(), affordableS);
    long moreS =
        Math.min(ledger.endsAtS() - now.get().startedAtS(), possibleS) - now.get().signedS();
    return moreS >= EXTENSION_MIN_S ? moreS : 0;
  }

  /**
   * Stops every rental that should not run and still may. One failure does not spare the others.
   */
  void stopUnwanted(boolean discardSnapshot) throws IOException {
    Optional<ConsumerException> failure = Optional.empty();
    for (Member member : ledger.members()) {
      boolean isUnwanted = ledger.stage().isOver() || folder.isStopped() || !member.isActive();
      boolean mayRun =
          !member.closed() && seen(member).filter(each -> each.status().isStopped()).isEmpty();
      try {
        if (isUnwanted && mayRun) {
          nodes.stop(member.rental(), discardSnapshot);
        }
      } catch (ConsumerException e) {
        failure = Optional.of(e);
      }
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /** Ends the cluster, unless it has ended. */
  void end(ClusterLedger.Stage stage, String why) throws IOException {
    if (!ledger.stage().isOver()) {
      save(ledger.at(stage, why));
    }
    folder.forgetOrders();
    stopUnwanted(false);
  }
}
