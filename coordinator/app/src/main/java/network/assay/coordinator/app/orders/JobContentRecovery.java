package network.assay.coordinator.app.orders;

import java.util.Objects;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Offers;
import network.assay.coordinator.app.store.Recovery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers job data from agents after a database loss: the specification, the input and the offer's
 * signature. The chain does not store these, and the job's receipt needs them.
 */
public final class JobContentRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(JobContentRecovery.class);

  private final Database database;
  private final Eip712Domain market;

  public JobContentRecovery(Database database, Eip712Domain market) {
    this.database = database;
    this.market = market;
  }

  /**
   * Restores an attempt's specification, input and offer, unless they are already stored.
   *
   * @throws ProtocolException if they do not match the order and the chain's events
   */
  public void take(Attempt attempt, Offer offer, Signature offerSignature, byte[] spec, byte[] in) {
    Job job = database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
    if (!Recovery.wantsSpec(job)) {
      return;
    }
    if (!Objects.equals(offer.digest(market), attempt.offerHash())
        || !Secp256k1.recover(offer.digest(market), offerSignature)
            .filter(offer.device()::equals)
            .isPresent()) {
      throw new ProtocolException(
          "WRONG_OFFER", "the signed offer " + attempt.offerHash(), offer.digest(market));
    }
    try {
      var _ = OrderRules.content(new Submission(spec, in, job.order(), job.payment()));
    } catch (RefusedException e) {
      throw new ProtocolException(e.reason(), "what the order is for", e.detail());
    }
    database.run(tx -> {
      Recovery.restore(tx, job.orderHash(), spec, in);
      Offers.keepJoined(tx, offer.digest(market), offer, offerSignature);
    });
    LOG.info("order {}: its contents were restored from the agent", job.orderHash());
  }
}
