package network.assay.coordinator.app.placement;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.ReplicaGroup;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.store.ChainEvents;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Offers;
import network.assay.coordinator.app.store.Offers.Standing;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Outbox.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns the replicas of a replicated job to randomly drawn devices. The draw is seeded by the
 * hash of a block after the last replica's payment, and oracles repeat it to check it. If a drawn
 * device declines, no other device replaces it.
 */
public final class ReplicaAssigner {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaAssigner.class);

  /** The confirmations required for the block that seeds the draw, as a reorg would change it. */
  private static final int BLOCKS_ABOVE = 2;

  private static final int FAILURES_MAX = 8;

  private final Database database;
  private final Chain chain;
  private final Placer placer;

  /** Caches whether each order is replicated, which never changes. */
  private final Map<Bytes32, Boolean> known = new HashMap<>();

  public ReplicaAssigner(Database database, Chain chain, Placer placer) {
    this.database = database;
    this.chain = chain;
    this.placer = placer;
  }

  public boolean isOne(Attempt attempt) {
    return known.computeIfAbsent(
        attempt.orderHash(), _ -> job(attempt).order().grade() == Grade.REPLICATED.code());
  }

  private Job job(Attempt attempt) {
    return database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
  }

  /**
   * Assigns each replicated attempt to its drawn device.
   *
   * @param funded funded attempts that have not expired and have no pending JOIN
   * @return whether a transaction was added to the outbox
   */
  public boolean step(List<Attempt> funded) {
    known.keySet().retainAll(Set.copyOf(funded.stream().map(Attempt::orderHash).toList()));
    boolean owed = false;
    for (Attempt attempt : funded) {
      try {
        owed |= isOne(attempt) && join(attempt);
      } catch (Chain.ChainUnavailable e) {
        throw e;
      } catch (RuntimeException e) {
        LOG.warn("job {} stays queued: {}", JobIds.text(attempt.jobId()), e.getMessage());
      }
    }
    return owed;
  }

  private boolean join(Attempt attempt) {
    Job job = job(attempt);
    boolean over =
        database.transaction(tx ->
            Jobs.isStopped(tx, job.orderHash())
                || Outbox.failures(tx, attempt.jobId(), Kind.JOIN) >= FAILURES_MAX);
    if (over || job.spec().length == 0) {
      return false;
    }
    ReplicaGroup group =
        ReplicaGroup.of(
            job.order(),
            JobSpec.parse(job.spec()).replicas().orElseThrow(),
            chain.deployment().marketDomain());
    Optional<ReplicaGroup.Member> drawn =
        draw(group).map(members -> members.get(ReplicaGroup.seatOf(job.order())));
    // A JOIN may be mined but not indexed yet, so check the chain before sending another.
    if (drawn.isEmpty() || chain.state(attempt.jobId()) != JobState.FUNDED) {
      return false;
    }
    Bytes32 offerHash = drawn.get().offerHash();
    Offers.Signed offer = database.transaction(tx -> Offers.joined(tx, offerHash)).orElseThrow();
    placer.join(
        job, attempt, new Standing(offerHash, offer.offer(), offer.signature(), "", Set.of()));
    return true;
  }

  /** Returns the drawn devices, once all replicas are funded and the seed block is confirmed. */
  private Optional<List<ReplicaGroup.Member>> draw(ReplicaGroup group) {
    List<Long> blocks = new ArrayList<>();
    for (long jobId : group.jobIds()) {
      database.transaction(tx -> ChainEvents.of(tx, jobId)).stream()
          .map(ChainEvents.Dated::event)
          .filter(event -> event.name().equals("JobFunded"))
          .forEach(event -> blocks.add(event.block()));
    }
    if (blocks.size() < group.replicas().count()) {
      return Optional.empty();
    }
    long drawing = ReplicaGroup.drawBlock(blocks);
    return chain
        .blockHash(drawing + BLOCKS_ABOVE)
        .flatMap(_ -> chain.blockHash(drawing))
        .map(group::draw);
  }
}
