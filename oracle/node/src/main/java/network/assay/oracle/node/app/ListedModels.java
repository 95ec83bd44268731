package network.assay.oracle.node.app;

import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.check.ModelCheck;
import network.assay.oracle.replay.ModelId;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.oracle.verify.work.Band;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this oracle's built-in models with the network's registry. Differences are only logged,
 * because running jobs must still be verified with this oracle's current settings.
 */
final class ListedModels {
  private static final Logger LOG = LoggerFactory.getLogger(ListedModels.class);

  private ListedModels() {}

  static void log(AssayContracts contracts) {
    for (ModelId model : ModelRegistry.available()) {
      Band.of(model.precision()).ifPresent(band -> log(contracts, model, band));
    }
  }

  private static void log(AssayContracts contracts, ModelId model, Band band) {
    CheckResult found =
        ModelCheck.run(
            contracts,
            model.name(),
            model.modelHash(),
            ModelCalls.ppb(band.accepted()),
            (int) Band.MARGIN);
    switch (found) {
      // The operator did not choose these built-in models, so success is logged at debug level.
      case CheckResult.Accepted good -> LOG.debug("{}: {}", good.check(), good.got());
      case CheckResult.Noted noted -> LOG.debug("{}: {}", noted.check(), noted.note());
      case CheckResult.Inconclusive open ->
          LOG.warn("{}: expected {}", open.check(), open.missing());
      case CheckResult.Rejected bad ->
          LOG.warn(
              "{} is verified here with other settings than registered: got {}, expected {}; this oracle may need"
                  + " an update",
              bad.check(),
              bad.got(),
              bad.want());
    }
  }
}
