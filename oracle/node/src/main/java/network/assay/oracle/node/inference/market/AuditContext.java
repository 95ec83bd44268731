package network.assay.oracle.node.inference.market;

import java.util.concurrent.Executor;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.inference.intake.ResponseIntake;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.engines.Auditors;
import network.assay.oracle.node.inference.engines.SupervisedAuditor;
import network.assay.oracle.node.metrics.Metrics;

/**
 * What all parts of the inference audits share.
 *
 * @param confirmations blocks on top of a commitment before this oracle reveals its seed
 */
public record AuditContext(
    EcdsaSigner key,
    Store store,
    Chain chain,
    Market market,
    MarketView view,
    Auditors auditors,
    Metrics metrics,
    Platform platform,
    int confirmations) {

  public Executor executor() {
    return platform.tasks();
  }

  public Eip712Domain domain() {
    return market.domain();
  }

  public SignedStruct sign(TypedStruct message) {
    return Wire.struct(message, key.sign(message.digest(domain())));
  }

  /** Whether this oracle's signatures count in an epoch, which may be an earlier one in overlap. */
  public boolean isSeated(long epoch) {
    return chain.committee(epoch).indexOf(key.address()) >= 0
        && !chain.removedKeys().contains(key.address())
        && view.nowS() <= chain.answersUntilS(epoch);
  }

  /** Refuses a response that does not fit the way in which this oracle checks its model. */
  public void requireFit(Claim claim) {
    Bytes32 model = claim.session().model();
    claim.requireFit(auditor(model));
    if (auditors.isSealedOnly(model) && !claim.request().sealed()) {
      throw claim.refusal(
          new ResponseIntake.Fault(
              "SEALED_ONLY", "is not sealed, although its model is sold sealed only"));
    }
  }

  /** Only a loaded model's surcharge is known, so any other is refused. */
  public Surcharge surcharge(Bytes32 model) {
    SupervisedAuditor _ = auditor(model);
    return auditors.surcharge(model);
  }

  /** Refuses a model that this oracle cannot run at the moment. */
  public SupervisedAuditor auditor(Bytes32 model) {
    return auditors
        .find(model)
        .orElseThrow(() ->
            Refusal.unavailable(
                "MODEL_NOT_LOADED", "This oracle has not loaded model " + model + "."));
  }
}
