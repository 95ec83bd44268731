package network.assay.agent.app;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.check.ModelCheck;
import network.assay.contracts.service.ConfigProblem;
import network.assay.oracle.replay.ModelId;
import network.assay.oracle.verify.work.Band;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the offered models against the registry, since a mismatch puts the stake at risk. */
final class ListedModels {
  private static final Logger LOG = LoggerFactory.getLogger(ListedModels.class);

  private ListedModels() {}

  /**
   * Checks each model's registry entry and logs the result.
   *
   * @throws ConfigProblem if a model is revoked, or registered with a different tolerance band
   */
  static void require(List<ModelId> models, AssayContracts contracts) {
    for (ModelId model : models) {
      Optional<Band> band = Band.of(model.precision());
      if (band.isEmpty()) {
        LOG.warn("{}: oracles cannot verify precision {}", model.name(), model.precision());
        continue;
      }
      switch (ModelCheck.run(
          contracts,
          model.name(),
          model.modelHash(),
          ModelCalls.ppb(band.get().accepted()),
          (int) Band.MARGIN)) {
        case CheckResult.Accepted good -> LOG.debug("{}: {}", good.check(), good.got());
        case CheckResult.Noted noted -> LOG.debug("{}: {}", noted.check(), noted.note());
        case CheckResult.Inconclusive open ->
            LOG.warn("{}: expected {}", open.check(), open.missing());
        case CheckResult.Rejected bad ->
            throw new ConfigProblem(
                "%s: got %s, expected %s. Remove it from \"models\", or update this agent."
                    .formatted(bad.check(), bad.got(), bad.want()));
      }
    }
  }
}
