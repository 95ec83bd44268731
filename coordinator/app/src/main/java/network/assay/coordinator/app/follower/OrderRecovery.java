package network.assay.coordinator.app.follower;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.store.JobEvent;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Offers;
import network.assay.coordinator.app.store.Recovery;
import network.assay.coordinator.app.store.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers this coordinator's orders after a database loss, from the calldata of the transactions
 * that opened them. With that data, the coordinator can get each job paid or refunded, and agents
 * can deliver results. A specification is restored when the consumer or the agent resends it.
 */
public final class OrderRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(OrderRecovery.class);

  private final Chain chain;

  public OrderRecovery(Chain chain) {
    this.chain = chain;
  }

  /**
   * Stores an unknown order if it names this coordinator as its matcher, and was opened no later
   * than block {@link Recovery#rebuildTo}.
   *
   * @param all all events of the block, one of which names the job's offer
   * @return whether the order was recovered
   */
  boolean adopt(JobEvent event, List<JobEvent> all, long atS, Transaction tx) {
    if (event.block() > Recovery.rebuildTo(tx)) {
      return false;
    }
    Bytes32 orderHash = Bytes32.fromHex(event.value("orderHash"));
    int unit = JobIds.unitOf(event.jobId());
    if (event.jobId() != JobIds.of(unit, orderHash, 1)) {
      return false; // This is a later attempt of an order that was not recovered.
    }
    Optional<Bytes32> offerHash =
        all.stream()
            .filter(e -> e.jobId() == event.jobId() && e.values().containsKey("offerHash"))
            .map(e -> Bytes32.fromHex(e.value("offerHash")))
            .findFirst();
    Optional<OpenCalldata> found =
        chain
            .input(event.txHash())
            .flatMap(in ->
                OpenCalldata.parse(
                    in, orderHash, offerHash, chain.deployment().markets().ofUnit(unit)))
            .filter(open -> open.order().matcher().equals(chain.self()));
    found.ifPresent(open -> LOG.info("order {} is recovered from the chain", orderHash));
    if (found.isPresent()) {
      keep(unit, orderHash, found.get(), offerHash, atS, tx);
    }
    return found.isPresent();
  }

  private static void keep(
      int unit,
      Bytes32 orderHash,
      OpenCalldata open,
      Optional<Bytes32> offerHash,
      long atS,
      Transaction tx) {
    Recovery.adopt(
        tx, new Job(orderHash, open.order(), new byte[0], open.payment(), 1, atS * 1_000, unit));
    if (offerHash.isPresent() && open.offer().isPresent() && open.offerSignature().isPresent()) {
      Offers.keepJoined(tx, offerHash.get(), open.offer().get(), open.offerSignature().get());
    }
  }
}
