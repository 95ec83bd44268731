package network.assay.oracle.node.app;

import java.time.InstantSource;
import java.util.Optional;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.internal.LogArchive;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.service.dispute.Retries;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.inference.InferenceAudits;
import network.assay.oracle.node.inference.engines.ModelLoader;
import network.assay.oracle.node.inference.market.DeployedMarket;
import network.assay.oracle.node.inference.market.Market;
import network.assay.oracle.node.inference.questions.DeployedRouters;
import network.assay.oracle.node.operate.AccountMonitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configured parts of the inference audits. The models load when the loader is polled. */
public record InferenceResources(InferenceAudits.Parts audits, ModelLoader models) {
  private static final Logger LOG = LoggerFactory.getLogger(InferenceResources.class);

  /** Empty where inference is not configured, or the deployment has no inference market. */
  static Optional<InferenceResources> open(
      OracleConfig config,
      AssayContracts contracts,
      LogArchive archive,
      Store store,
      TransactionSender sender,
      AccountMonitor account,
      ModelLoader.Opener auditors) {
    if (config.inference().isEmpty()) {
      return Optional.empty();
    }
    if (contracts.deployment().find(InferenceCalls.CONTRACT).isEmpty()) {
      LOG.warn("The address book has no InferenceMarket, so this oracle audits no inference.");
      return Optional.empty();
    }
    ModelLoader models = ModelLoader.of(contracts, config.inference().get(), store, auditors);
    InferenceAudits.Parts audits =
        new InferenceAudits.Parts(
            contracts.inferenceMarkets().stream()
                .<Market>map(
                    calls -> new DeployedMarket(contracts, archive, calls, sender, account::share))
                .toList(),
            models,
            config.confirmationsBlocks(),
            InstantSource.system(),
            Optional.of(AnswerCalls.all(contracts))
                .filter(routers -> !routers.isEmpty())
                .map(routers ->
                    new DeployedRouters(
                        contracts.rpc(), routers, new Retries(sender), account::isWithinShareNow)));
    return Optional.of(new InferenceResources(audits, models));
  }
}
