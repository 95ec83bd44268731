package network.assay.oracle.node.rewards;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.client.reports.RewardRoot;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.service.rewards.WeeklyRewards;
import network.assay.contracts.service.rewards.WeeklyRewards.Draft;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs each closed week's roots, and sends them in this oracle's turn. It stores nothing: after a
 * restart, the chain says what is left to do. Used by one thread.
 */
final class RewardPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(RewardPublisher.class);

  private final Parts parts;
  private final RewardCalls calls;
  private final Map<Distributor.Source, Long> doneWeeks = new EnumMap<>(Distributor.Source.class);
  private final Map<Distributor.Source, Draft> drafts = new EnumMap<>(Distributor.Source.class);

  /**
   * What a publisher needs.
   *
   * @param turnS the seconds for which one member sends
   * @param quorum signs a digest, and returns a quorum's signatures once there is one
   * @param send sends a transaction for a purpose, and waits until it is mined
   */
  record Parts(
      Address self,
      long turnS,
      Eip712Domain domain,
      WeeklyRewards rewards,
      Supplier<Committee> committee,
      BiFunction<Committee, Bytes32, Optional<QuorumSignatures>> quorum,
      BiConsumer<String, Function<String, TxIntent>> send) {}

  RewardPublisher(Parts parts) {
    this.parts = parts;
    this.calls = parts.rewards().calls();
  }

  /** Does what is due for a distributor. Reads nothing once last week is done. */
  void step(Distributor distributor, long nowS) {
    long doneWeek = doneWeeks.getOrDefault(distributor.source(), 0L);
    if (doneWeek >= nowS / calls.weekS() - 1) {
      return;
    }
    Committee committee = parts.committee().get();
    if (committee.indexOf(parts.self()) < 0) {
      return;
    }
    long week = parts.rewards().lastClosedWeek(nowS).orElse(0L);
    if (week > doneWeek && advance(distributor, week, committee, nowS)) {
      doneWeeks.put(distributor.source(), week);
      drafts.remove(distributor.source());
    }
  }

  /** Returns whether nothing is left to do for the week. */
  private boolean advance(Distributor distributor, long week, Committee committee, long nowS) {
    Distributor.Weeks weeks = distributor.weeks();
    if (weeks.latest() >= week || !distributor.isPublishedByCommittee()) {
      return true;
    }
    Optional<Distributor.Published> previous = distributor.published(weeks.standing());
    if (previous.filter(root -> root.claimableFromS() > nowS).isPresent()) {
      return false;
    }
    requireOwnRoot(distributor, previous);
    Optional<Draft> draft = draft(distributor, weeks.standing(), week);
    if (draft.isEmpty()) {
      return true;
    }
    Bytes32 digest = draft.get().root().digest(parts.domain());
    Optional<QuorumSignatures> quorum = parts.quorum().apply(committee, digest);
    long turn = nowS / parts.turnS() % committee.n();
    if (quorum.isPresent() && turn == committee.indexOf(parts.self())) {
      try {
        publish(draft.get(), digest, committee.epoch(), quorum.get());
      } catch (RuntimeException e) {
        // The turns overlap when a transaction is slow, and another oracle may have been first.
        if (distributor.weeks().latest() < week) {
          throw e;
        }
      }
    }
    return false;
  }

  /** A root that ignored another publisher's would take rewards away from its accounts. */
  private static void requireOwnRoot(Distributor distributor, Optional<Distributor.Published> own) {
    Bytes32 current = distributor.claimableRoot();
    if (!current.equals(own.map(each -> each.root().root()).orElse(Bytes32.ZERO))) {
      throw new IllegalStateException(
          "Distributor %s has the root %s of another publisher, which the oracles cannot continue."
              .formatted(distributor.address(), current));
    }
  }

  private Optional<Draft> draft(Distributor distributor, long previousWeek, long week) {
    Optional<Draft> draft =
        Optional.ofNullable(drafts.get(distributor.source()))
            .filter(
                kept -> kept.root().week() == week && kept.root().previousWeek() == previousWeek)
            .or(() -> parts.rewards().draft(distributor, previousWeek, week));
    draft.ifPresent(found -> drafts.put(distributor.source(), found));
    return draft;
  }

  private void publish(Draft draft, Bytes32 digest, long epoch, QuorumSignatures quorum) {
    for (byte[] page : RewardRoot.pagesOf(draft.ledger())) {
      if (!calls.isPosted(page)) {
        parts.send().accept("reward-page/" + Keccak.hash(page), id -> calls.postPage(id, page));
      }
    }
    RewardRoot root = draft.root();
    parts.send().accept("reward-root/" + digest, id -> calls.publish(id, root, epoch, quorum));
    LOG.info(
        "Published the reward root of week {} for distributor {}.",
        root.week(),
        root.distributor());
  }
}
